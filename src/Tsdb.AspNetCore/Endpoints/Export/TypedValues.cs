using System.Buffers;
using Tsdb.AspNetCore.Json;
using Tsdb.Embedded;
using Tsdb.Embedded.JsonWriting;
using Tsdb.Import.JsonLines;
using Tsdb.Model.Labels;
using Tsdb.Model.Reading;
using Tsdb.Model.Schema;

namespace Tsdb.AspNetCore.Endpoints.Export;

/// <summary>Exports strings and wide integers, each as a <see cref="TypedLine"/>. Used by one request.</summary>
internal sealed class TypedValues(OpenDatabase database)
{
    private readonly SeriesSchemas _schemas = new(database);

    /// <summary>Returns which values of a typed series are exported.</summary>
    /// <remarks>An imported integer gives its field the metric name and its type, which must be right for all float samples of that name.</remarks>
    public (bool Strings, bool Integers) Covers(LabelSet series) => TypedLine.CanHold(series)
        ? (true, _schemas.Of(series).Owners.GetValueOrDefault(series.MetricName) is { Types.Length: 1 } owner && owner.Name == series[SchemaNames.FieldLabel])
        : default;

    /// <summary>Writes a line at each step, and yields the <see cref="JsonOutput.PendingBytes"/>.</summary>
    public IEnumerable<int> Write(JsonOutput output, SeriesSelection[] selections, ISampleWriter writer, CancellationToken cancellationToken)
    {
        var line = new ArrayBufferWriter<byte>();
        var json = new JsonText(line);
        (LabelSet? Series, (bool Strings, bool Integers) Covered) last = default;
        var current = new CurrentValues(database, selections, _schemas, cancellationToken);
        foreach ((LabelSet series, long timestampNs, FieldValue value) in current.Read((_, cursor) => SamplesAt.ValuesOf(cursor)))
        {
            last = ReferenceEquals(series, last.Series) ? last : (series, Covers(series));
            if (value.Type == FieldType.Text ? last.Covered.Strings : last.Covered.Integers)
            {
                line.ResetWrittenCount();
                Format(json, series.Canonical, timestampNs, value);
                writer.WriteTyped(output, timestampNs, line.WrittenSpan);
                yield return output.PendingBytes;
            }
        }
    }

    private static void Format(JsonText json, ReadOnlySpan<byte> labels, long timestampNs, FieldValue value)
    {
        json.Raw("{\"metric\":"u8);
        LabelsWriter.Write(json, labels);
        json.Raw(",\"values\":[],\"timestamps\":[],\"typed\":{\"time\":"u8);
        json.Integer(timestampNs);
        if (value.Type == FieldType.Text)
        {
            json.Raw(",\"string\":"u8);
            json.Text(value.AsString());
        }
        else
        {
            json.Raw(value.Type == FieldType.Signed64 ? ",\"integer\":"u8 : ",\"unsigned\":"u8);
            json.Raw(System.Text.Encoding.ASCII.GetBytes(value.ToString()));
        }

        json.Raw("}}"u8);
        json.Commit();
    }
}
