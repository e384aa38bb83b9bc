using Tsdb.AspNetCore.Json;
using Tsdb.Query.Results;

namespace Tsdb.AspNetCore.Responses;

/// <summary>Writes the plan of a query as nested JSON objects.</summary>
internal static class PlanWriter
{
    /// <summary>Writes a plan node recursively. The parser limits the depth.</summary>
    public static void Write(JsonOutput output, PlanNode node)
    {
        output.Raw("{\"operator\":"u8);
        output.Text(node.Operator);
        output.Raw(",\"expression\":"u8);
        output.Text(node.Expression);
        output.Raw(",\"steps\":"u8);
        output.Integer(node.Steps);
        output.Raw(",\"estimatedSeries\":"u8);
        output.Integer(node.EstimatedSeries);
        if (node.Rollups is { } rollups)
        {
            output.Raw(",\"rollups\":"u8);
            output.Text(rollups);
        }

        if (node.Group is { } group)
        {
            output.Raw(",\"group\":"u8);
            output.Text(group);
        }

        if (node.Measured is { } measured)
        {
            WriteMeasured(output, measured);
        }

        output.Raw(",\"children\":"u8);
        output.Items(node.Children, Write);
        output.Raw("}"u8);
    }

    private static void WriteMeasured(JsonOutput output, PlanMeasurement measured)
    {
        Span<byte> seconds = stackalloc byte[PrometheusNumber.MaxLength];
        PrometheusNumber.TryFormat(measured.Elapsed.TotalSeconds, seconds, out int length);
        output.Raw(",\"measured\":{\"seconds\":"u8);
        output.Raw(seconds[..length]);
        output.Raw(",\"series\":"u8);
        output.Integer(measured.Series);
        output.Raw(",\"samples\":"u8);
        output.Integer(measured.Samples);
        output.Raw(",\"peakBytes\":"u8);
        output.Integer(measured.PeakBytes);
        output.Raw("}"u8);
    }
}
