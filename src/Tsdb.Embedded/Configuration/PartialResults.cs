namespace Tsdb.Embedded.Configuration;

/// <summary>What a query does if data that it needs is corrupt or unavailable.</summary>
internal enum PartialResults
{
    /// <summary>It fails.</summary>
    Deny,

    /// <summary>It returns the result of the other data, with a warning.</summary>
    Allow,
}
