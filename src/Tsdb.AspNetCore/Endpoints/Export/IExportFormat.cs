using Tsdb.Model.Labels;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>What an export format can represent.</summary>
internal interface IExportFormat
{
    /// <summary>Whether staleness markers are written.</summary>
    bool WritesMarkers => false;

    /// <summary>Timestamps are truncated to a multiple of this.</summary>
    long ResolutionNs { get; }

    /// <summary>Returns false if a series would be missing after an import, or have other labels.</summary>
    bool CanExpress(LabelSet series) => true;
}
