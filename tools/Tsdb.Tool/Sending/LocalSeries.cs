using System.Buffers;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Model.Metadata;
using Tsdb.Model.Placement;
using Tsdb.Model.Writing;
using Tsdb.Tool.Columnar;

namespace Tsdb.Tool.Sending;

/// <summary>Stands in for the engine while the tool parses a file: it numbers the series, and writes appended floats as JSON lines. Not thread-safe.</summary>
/// <param name="output">Receives the lines.</param>
internal sealed class LocalSeries(IBufferWriter<byte> output) : IAppender, IMetadataStore
{
    private readonly List<byte[]> _labels = [];

    /// <summary>The approximate memory that the series take, here and in the parsers.</summary>
    public long SizeBytes { get; private set; }

    /// <inheritdoc/>
    public TenantId Tenant => TenantId.Default;

    /// <inheritdoc/>
    public int ShardCount => 1;

    /// <inheritdoc/>
    public long OldestAcceptedTimestampNs => long.MinValue;

    /// <inheritdoc/>
    public SeriesHandle Resolve(ReadOnlySpan<byte> canonicalLabels)
    {
        _labels.Add(canonicalLabels.ToArray());
        SizeBytes += canonicalLabels.Length + 256;
        return new SeriesHandle(0, new SeriesRef((uint)_labels.Count - 1));
    }

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">The batch has native histograms.</exception>
    public void Append(WriteBatch batch)
    {
        ShardColumns columns = batch.Shards[0];
        if (columns.Histograms is { Count: > 0 })
        {
            throw new InvalidDataException("it has equal times and native histograms; post it to /api/v1/import?duplicates=keep instead");
        }

        using var json = new Utf8JsonWriter(output);
        for (int i = 0; i < columns.Count; i++)
        {
            json.WriteStartObject();
            json.WriteStartObject("metric"u8);
            for (ReadOnlySpan<byte> rest = _labels[(int)columns.Series[i]]; !rest.IsEmpty;)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref rest);
                json.WriteString(label.Name, label.Value);
            }

            json.WriteEndObject();
            json.WriteStartArray("values"u8);
            RowGroupLines.WriteValue(json, columns.Values[i]);
            json.WriteEndArray();
            json.WriteStartArray("timestamps"u8);
            json.WriteNumberValue(columns.TimestampsNs[i]);
            json.WriteEndArray();
            json.WriteString("precision"u8, "ns"u8);
            json.WriteEndObject();
            json.Flush();
            json.Reset();
            output.Write("\n"u8);
        }

        batch.ClearSamples();
    }

    /// <inheritdoc/>
    public ValueTask WaitAsync(WriteBatch batch, Durability durability, CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public void Set(ReadOnlySpan<byte> family, MetricType type, ReadOnlySpan<byte> help, ReadOnlySpan<byte> unit)
    {
    }

    /// <inheritdoc/>
    public ValueTask SaveAsync(CancellationToken cancellationToken) => ValueTask.CompletedTask;

    /// <inheritdoc/>
    public IReadOnlyList<MetricMetadata> List() => [];
}
