using System.Buffers;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Tsdb.Model.Labels;
using Tsdb.Model.Schema;

namespace Tsdb.Client.Writing;

/// <summary>A series, with the start of its JSON line encoded once.</summary>
internal sealed class EncodedSeries
{
    /// <param name="labels">The labels, as the caller has written them.</param>
    /// <param name="database">The database that the client is limited to; null for none.</param>
    public EncodedSeries(LabelSet labels, string? database)
    {
        // The server renames such a label only for a database that has a label of its own. Sent to tsdb, db="production" would go to production.
        bool namesOther = database is not null && labels[SchemaNames.DatabaseLabel] != database;
        var text = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(text, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })) // not embedded in HTML
        {
            json.WriteStartObject();
            json.WriteStartObject("metric"u8);
            for (ReadOnlySpan<byte> rest = labels.Canonical; !rest.IsEmpty;)
            {
                LabelView label = CanonicalLabels.TakeFirst(ref rest);
                if (namesOther && Ascii.Equals(label.Name, SchemaNames.DatabaseLabel))
                {
                    json.WriteString(SchemaNames.RenamedDatabaseLabel, label.Value);
                }
                else
                {
                    json.WriteString(label.Name, label.Value);
                }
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
