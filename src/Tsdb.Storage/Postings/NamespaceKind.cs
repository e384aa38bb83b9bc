namespace Tsdb.Storage.Postings;

/// <summary>The kinds of <see cref="SeriesNamespace"/>.</summary>
internal enum NamespaceKind
{
    /// <summary>The main namespace of the default tenant.</summary>
    Default,

    /// <summary>The main namespace of another tenant.</summary>
    Tenant,

    /// <summary>The typed namespace of any tenant.</summary>
    Typed,
}
