namespace Tsdb.Query;

/// <summary>Whether a query returns its plan.</summary>
internal enum ExplainMode : byte
{
    /// <summary>No plan is returned and nothing is measured.</summary>
    None,

    /// <summary>The query is planned but not executed; the result has no series.</summary>
    Plan,

    /// <summary>The query is executed and each plan node is measured.</summary>
    Measure,
}
