namespace Tsdb.Storage.Files;

/// <summary>The versions of the MANIFEST. Each admits series that earlier releases would misread, and is set before the first of them is logged.</summary>
internal enum ManifestVersion
{
    /// <summary>In an edit: the version stays as it is.</summary>
    Unchanged,

    /// <summary>Only series of the default tenant.</summary>
    First,

    /// <summary>Series of other tenants, which an earlier release would expose.</summary>
    Tenants,

    /// <summary>Strings and exact integers, which an earlier release would take for corrupt histograms.</summary>
    TypedValues,

    /// <summary>Series in the writer shard of their row, which an earlier release would also add to another shard.</summary>
    Rows,
}
