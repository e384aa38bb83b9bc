namespace Tsdb.Client;

/// <summary>A series of which the server rejected some or all samples.</summary>
/// <param name="Series">The series in PromQL syntax, or the start of a record's line protocol.</param>
/// <param name="Reason">The server's reason.</param>
public sealed record RejectedSeries(string Series, string Reason);
