namespace Tsdb.Ingest.LineProtocol;

/// <summary>A database and a retention policy, as the values of their labels. An empty value means no label.</summary>
internal sealed record Destination(string Database, string Policy);
