namespace Tsdb.Ingest.Importing.Tables.Mapping;

/// <summary>An ambiguity that the user must resolve before anything is written.</summary>
/// <param name="Parameter">The parameter that resolves it.</param>
/// <param name="Message">What is ambiguous, as a sentence.</param>
/// <param name="Choices">Likely values of the parameter; may be empty.</param>
internal sealed record TableQuestion(string Parameter, string Message, IReadOnlyList<string> Choices);
