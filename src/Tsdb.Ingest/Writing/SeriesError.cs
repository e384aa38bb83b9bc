namespace Tsdb.Ingest.Writing;

/// <summary>A rejected series or sample.</summary>
/// <param name="Series">The series in PromQL syntax, truncated if long.</param>
/// <param name="Reason">The reason, as a sentence fragment.</param>
internal readonly record struct SeriesError(string Series, string Reason);
