namespace Tsdb.AspNetCore.Queries;

/// <summary>The order in which long queries get the CPU time that writes and short queries leave.</summary>
internal enum QueryPriority
{
    /// <summary>A rule or continuous query.</summary>
    Rule,

    /// <summary>A client's query.</summary>
    Normal,

    /// <summary>A rule's catch-up, or a query of a tenant that exceeds its limit. It counts as long from its start.</summary>
    Background,
}
