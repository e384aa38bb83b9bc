namespace Tsdb.Monitoring.Silences;

/// <summary>The silences as this node knows them. Thread-safe.</summary>
internal interface ISilences
{
    /// <summary>Returns those of a tenant as last read; the default tenant is the empty name.</summary>
    SilenceSet Of(string tenant);

    /// <summary>Reads the latest changes. It never fails, and soon gives up if they are out of reach.</summary>
    Task RefreshAsync();
}
