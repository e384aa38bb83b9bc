using Tsdb.Storage.StateFiles.Formats;

#pragma warning disable IDE0130 // the package's public types share one namespace
namespace Tsdb.AspNetCore;
#pragma warning restore IDE0130

/// <summary>What the routes of one <c>MapTsdb</c> call allow in addition to reading. They allow it to every caller that passes their authorization.</summary>
public sealed class TsdbEndpointOptions
{
    /// <summary>Whether dashboards may be saved, imported and deleted. Default false.</summary>
    public bool AllowDashboardChanges { get; set; }

    /// <summary>Whether to accept samples (line protocol, remote write, OTLP and imports) and changes of dashboards. Default false.</summary>
    public bool AllowWrites { get; set; }

    /// <summary>Whether to allow deletions, snapshots, compaction and canceling queries. Default false.</summary>
    public bool AllowAdmin { get; set; }

    internal AccessRights Rights => AccessRights.Read | (AllowWrites ? AccessRights.Write : 0) | (AllowAdmin ? AccessRights.Admin : 0);
}
