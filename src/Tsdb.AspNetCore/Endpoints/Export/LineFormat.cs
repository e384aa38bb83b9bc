using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>What an export of line protocol can represent.</summary>
internal sealed class LineFormat(bool databasesAreLabels) : IExportFormat
{
    /// <inheritdoc/>
    public bool WritesNonFinite => false;

    /// <inheritdoc/>
    public long ResolutionNs => 1;

    /// <inheritdoc/>
    public bool CanExpress(LabelSet series) => LineSyntax.IsMeasurement(series[LabelNames.MetricName]) && series.All(label => label.Name switch
    {
        SchemaNames.DatabaseLabel when databasesAreLabels => LineSyntax.IsContextName(label.Value),
        SchemaNames.PolicyLabel => LineSyntax.IsContextName(label.Value),
        SchemaNames.FieldLabel => LineSyntax.IsKey(label.Value),
        _ => LineSyntax.IsKey(label.Name) && LineSyntax.IsTagValue(label.Value),
    });
}
