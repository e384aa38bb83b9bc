namespace Tsdb.Import.Tables.Sources;

/// <summary>An ambiguity that the user must resolve before anything is written.</summary>
/// <param name="Parameter">The parameter that resolves it.</param>
/// <param name="Message">What is ambiguous, as a sentence.</param>
/// <param name="Choices">Likely values of the parameter; may be empty.</param>
internal sealed record TableQuestion(string Parameter, string Message, IReadOnlyList<string> Choices);

/// <summary>Thrown if the rows cannot even be found without an answer, as in a workbook with several sheets.</summary>
internal sealed class TableQuestionException(TableQuestion question) : Exception(question.Message)
{
    public TableQuestion Question => question;
}
