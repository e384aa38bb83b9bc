using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using Tsdb.Model.Labels;

namespace Tsdb.Client.Writing;

/// <summary>A series, with the start of its JSON line encoded once.</summary>
internal sealed class EncodedSeries
{
    public EncodedSeries(LabelSet labels)
    {
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })) // not embedded in HTML
        {
            json.WriteStartObject();
            json.WriteStartObject("metric"u8);
            for (ReadOnlySpan<byte> rest = labels.Canonical; !rest.IsEmpty;)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref rest);
                json.WriteString(label.Name, label.Value);
            }

            json.WriteEndObject();
            json.WriteStartArray("values"u8);
        }

        (Labels, Prefix) = (labels, text.WrittenSpan.ToArray());
    }

    public LabelSet Labels { get; }

    /// <summary>The text <c>{"metric":{…},"values":[</c>.</summary>
    public byte[] Prefix { get; }

    /// <summary>The index of the series' line in the last batch that had it. Only <see cref="ImportBatch"/> uses it.</summary>
    public int Line { get; set; }
}
