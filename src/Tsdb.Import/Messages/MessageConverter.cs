using System.IO.Hashing;
using System.Text.Unicode;
using Tsdb.Import.Tables;
using Tsdb.Import.Tables.Mapping;
using Tsdb.Import.Tables.Sources;
using Tsdb.Ingest.LineProtocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Schema;
using Tsdb.Model.Time;

namespace Tsdb.Import.Messages;

/// <summary>Converts the messages of one topic pattern to line protocol, each alone. Not thread-safe.</summary>
/// <param name="pattern">The pattern.</param>
/// <param name="limits">The limits of values.</param>
/// <param name="openTable">Returns the table of a measurement.</param>
internal sealed class MessageConverter(TopicPattern pattern, MessageLimits limits, Func<string, CancellationToken, Task<IStoredTable>> openTable)
{
    private const long RefreshNs = 10 * Timestamps.NsPerSecond; // how soon a corrected mapping or a dropped table is noticed
    private const int MaxTables = 1000;

    private readonly Dictionary<string, MessageTable> _tables = [];
    private long _refreshedNs;

    /// <summary>Writes the lines and faults of a message. It throws only if a table is unavailable, and can then be repeated.</summary>
    public async ValueTask ConvertAsync(
        TopicMatch topic, ReadOnlyMemory<byte> payload, bool isRedelivery, MessageLines output, CancellationToken cancellationToken)
    {
        payload = payload[(ByteOrderMark.IsAt(payload.Span, 0) ? ByteOrderMark.Length : 0)..].Trim(" \t\r\n"u8).TrimEnd((byte)0);
        if (payload.IsEmpty)
        {
            return; // it clears a retained message
        }

        if (FindFault(topic, payload.Span) is { } invalid)
        {
            output.Faults.Add((MessageFault.Invalid, invalid));
        }
        else if (topic.Field is null && !pattern.HasBareValues && LinePayload.IsLineProtocol(payload.Span))
        {
            output.IsLineProtocol = true;
            LinePayload.Write(payload.Span, topic.Tags, pattern.Request.Import.Precision, new LineNote(IsRedelivery: isRedelivery), output);
        }
        else
        {
            MessageTable table = await TableOfAsync(topic.Measurement, output.ReceivedNs, cancellationToken).ConfigureAwait(false);
            List<TableRow> rows = pattern.HasBareValues ? MessageRows.OfValue(payload, topic.Field) : MessageRows.Of(payload, topic.Field, table.Source);

            // Several rows are like a post: they are numbered, and so compared with all rows of their keys.
            EqualRows? equal = rows.Count > 1 ? new EqualRows() : null;
            foreach (TableRow row in rows)
            {
                (MessageShape? shape, string? fault) =
                    row.Cells.Length == 0 ? (null, row.Error?.Reason) : await table.ShapeOfAsync(row, cancellationToken).ConfigureAwait(false);
                if (shape?.Write(row, topic.Tags, limits, output) is { } timeNs)
                {
                    int? ordinal = equal?.Next(XxHash3.HashToUInt64(output.Line.WrittenSpan, seed: timeNs));
                    output.EndLine(timeNs, new LineNote(Ordinal: ordinal, IsRedelivery: isRedelivery && ordinal is null));
                }

                output.Faults.AddRange(fault is null ? [] : [(MessageFault.Invalid, fault)]);
            }
        }
    }

    /// <summary>Reads the tables again, as after a failure.</summary>
    public void Forget() => _tables.Clear();

    private static string? FindFault(TopicMatch topic, ReadOnlySpan<byte> payload) =>
        !Utf8.IsValid(payload) || payload.Contains((byte)0) ? "the payload is not UTF-8 text"
        : !LineSyntax.IsMeasurement(topic.Measurement) ? $"\"{topic.Measurement}\" cannot be the name of a measurement"
        : !topic.Tags.TrueForAll(tag => LineSyntax.IsTagValue(tag.Value)) ? "a level of the topic has a line break or a final backslash, which a tag cannot"
        : null;

    private async ValueTask<MessageTable> TableOfAsync(string measurement, long nowNs, CancellationToken cancellationToken)
    {
        if (Math.Abs(nowNs - _refreshedNs) > RefreshNs || _tables.Count > MaxTables)
        {
            _refreshedNs = nowNs;
            Forget();
        }

        if (!_tables.TryGetValue(measurement, out MessageTable? table))
        {
            IStoredTable stored = await openTable(measurement, cancellationToken).ConfigureAwait(false);
            StoredColumns columns = await stored.ReadColumnsAsync(cancellationToken).ConfigureAwait(false);
            _tables[measurement] = table = new MessageTable(stored, pattern.RequestFor(measurement, nowNs) with { Stored = columns });
        }

        return table;
    }
}
