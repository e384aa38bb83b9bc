namespace Tsdb.Tool.Migrating;

/// <summary>A retention policy, with its durations as <c>SHOW RETENTION POLICIES</c> prints them.</summary>
internal sealed record Policy(string Database, string Name, string Duration, string ShardDuration, string Replication, bool IsDefault)
{
    private const string NoLimit = "0s";

    /// <summary>True if it keeps its points forever.</summary>
    public bool IsUnlimited => Duration == NoLimit;

    /// <summary>The policy as <c>FROM</c> names it.</summary>
    public string Path => $"{QueryClient.Quote(Database)}.{QueryClient.Quote(Name)}";

    /// <summary>The options in a statement that defines it.</summary>
    public string Options => $"DURATION {Duration} REPLICATION {Replication} SHARD DURATION {ShardDuration}";

    /// <summary>What follows <c>CREATE</c> or <c>ALTER</c>.</summary>
    public string Definition => $"RETENTION POLICY {QueryClient.Quote(Name)} ON {QueryClient.Quote(Database)} {Options}{(IsDefault ? " DEFAULT" : "")}";

    /// <summary>Returns the policy without its duration.</summary>
    public Policy ToUnlimited() => this with { Duration = NoLimit };

    /// <summary>Lists the policies of a database, the default first.</summary>
    public static async Task<Policy[]> ListAsync(QueryClient server, string database, CancellationToken cancellationToken) =>
    [
        .. (await server.QueryAsync($"SHOW RETENTION POLICIES ON {QueryClient.Quote(database)}", cancellationToken))
            .Select(row => new Policy(database, $"{row.Values[0]}", $"{row.Values[1]}", $"{row.Values[2]}", $"{row.Values[3]}", row.Values[4] is true))
            .OrderByDescending(policy => policy.IsDefault),
    ];
}
