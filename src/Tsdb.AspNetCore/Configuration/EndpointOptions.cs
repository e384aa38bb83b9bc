namespace Tsdb.AspNetCore.Configuration;

/// <summary>The validated settings of the endpoints, in a server or in an application.</summary>
internal record EndpointOptions
{
    public required string DataDirectory { get; init; }

    public required HttpOptions Http { get; init; }

    public required WriteOptions Write { get; init; }

    public required QueryOptions Query { get; init; }

    /// <summary>The settings of live queries.</summary>
    public required StreamOptions Stream { get; init; }

    public required Storage.StorageOptions Storage { get; init; }

    /// <summary>True in an application, which has no tenants, access tokens, cluster, scraping or API reference.</summary>
    public bool IsApplication { get; init; }

    /// <summary>The directory of read-only dashboards; null for none.</summary>
    public required string? DashboardsDirectory { get; init; }

    /// <summary>True if the ruler API is served.</summary>
    public virtual bool HasRulesApi => false;

    /// <summary>The URL under which users reach the server; null unless it is configured.</summary>
    public virtual Uri? ExternalUrl => null;
}
