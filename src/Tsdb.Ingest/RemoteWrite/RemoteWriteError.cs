namespace Tsdb.Ingest.RemoteWrite;

/// <summary>A rejected series or sample.</summary>
/// <param name="Series">The series in PromQL syntax, truncated if long; invalid UTF-8 is shown as U+FFFD.</param>
/// <param name="Reason">The reason, as a sentence fragment.</param>
internal sealed record RemoteWriteError(string Series, string Reason);
