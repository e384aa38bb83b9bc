using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Tsdb.Cluster.Groups;
using Tsdb.Cluster.Protocol;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;

namespace Tsdb.Cluster.Routing;

/// <summary>Converts rows that have a rule to messages for their owners, and back.</summary>
internal static class RowMessages
{
    private const int MaxLabelBytes = 4 << 20;

    /// <summary>Returns the messages with the rows of some virtual shards. Those of one shard stay together, since its mark stands for all of them.</summary>
    public static IEnumerable<ShardWrite> Split(PendingRows part, ShardSet shards)
    {
        (var labels, var scratch) = (new PackedLabels(), new ArrayBufferWriter<byte>());
        Dictionary<SeriesHandle, uint> series = [];
        Dictionary<RowTable, uint> tables = [];
        (var message, var opaque, long lastNs) = (new RuledRows(), new ArrayBufferWriter<byte>(), 0L);
        foreach (IGrouping<VirtualShard, int> own in Enumerable.Range(0, part.Shards.Count).GroupBy(row => part.Shards[row]))
        {
            foreach (int row in shards.Contains(own.Key) ? own : Enumerable.Empty<int>())
            {
                Add(row);
            }

            if (labels.SizeBytes >= MaxLabelBytes)
            {
                yield return Take();
            }
        }

        if (labels.Count > 0)
        {
            yield return Take();
        }

        void Add(int index)
        {
            RuledRow row = part.Rows.Rows[index];
            if (row.Table is { } table && tables.TryAdd(table, (uint)tables.Count + 1))
            {
                message.Tables.Add(new RuledTable { Measurement = table.Measurement, Fields = { table.Fields.Select(ToMessage) } });
            }

            message.TimeSteps.Add(unchecked(row.TimeNs - lastNs));
            lastNs = row.TimeNs;
            message.Rules.Add((uint)row.Rule);
            message.TableNumbers.Add(row.Table is null ? 0 : tables[row.Table]);
            message.Lines.Add(row.Line);
            message.Ordinals.Add(row.Ordinal);
            message.Widths.Add((uint)part.Rows.CellsOf(index).Length);
            foreach (ref readonly RowCell cell in part.Rows.CellsOf(index))
            {
                ref uint number = ref CollectionsMarshal.GetValueRefOrAddDefault(series, cell.Series, out bool isKnown);
                if (!isKnown)
                {
                    number = (uint)labels.Count;
                    labels.Add(part.Labels.LabelsOf(cell.Series.Series.Value, scratch));
                }

                message.Series.Add(number);
                message.Lengths.Add((uint)cell.OpaqueLength);
                opaque.Write(part.Rows.OpaqueOf(cell));
                if (cell.IsFloat)
                {
                    message.Floats.Add(cell.Value);
                }
            }
        }

        ShardWrite Take()
        {
            message.Opaque = ByteString.CopyFrom(opaque.WrittenSpan);
            (message.IdTimeNs, message.IdValue) = part.Rows.Id!.Value;
            var write = new ShardWrite { Samples = new Samples { Series = labels.Take() }, Rows = message };
            (message, lastNs) = (new RuledRows(), 0);
            series.Clear();
            tables.Clear();
            opaque.ResetWrittenCount();
            return write;
        }
    }

    /// <summary>Returns the rows of a message, without the values of rejected series, which it counts in the reply.</summary>
    public static RowBatch Read(RuledRows message, SeriesHandle?[] series, ShardWriteReply reply)
    {
        RowTable?[] tables = [null, .. message.Tables.Select(table => new RowTable(table.Measurement, [.. table.Fields.Select(ToField)]))];
        var rows = new RowBatch { Id = new BatchId(message.IdTimeNs, message.IdValue) };
        (long timeNs, int cell, int floats, int bytes) = (0, 0, 0, 0);
        for (int row = 0; row < message.Widths.Count; row++)
        {
            for (int end = cell + (int)message.Widths[row]; cell < end; cell++)
            {
                int length = (int)message.Lengths[cell];
                if (series[message.Series[cell]] is not { } handle)
                {
                    reply.RejectedFloats += length == 0 ? 1 : 0;
                    reply.RejectedHistograms += length == 0 ? 0 : 1;
                }
                else if (length == 0)
                {
                    rows.Add(handle, message.Floats[floats]);
                }
                else
                {
                    rows.Add(handle, message.Opaque.Span.Slice(bytes, length));
                }

                (floats, bytes) = (floats + (length == 0 ? 1 : 0), bytes + length);
            }

            timeNs = unchecked(timeNs + message.TimeSteps[row]);
            rows.EndRow(new RuledRow(timeNs, (RowRule)message.Rules[row], tables[message.TableNumbers[row]], message.Lines[row], message.Ordinals[row]));
        }

        return rows;
    }

    public static RuledOutcome ToMessage(RowOutcome outcome) => new()
    {
        RefusedRows = outcome.RefusedRows,
        RefusedFloats = outcome.RefusedFloats,
        RefusedOthers = outcome.RefusedOthers,
        MovedRows = outcome.MovedRows,
        Refusals = { outcome.Refusals.Select(row => new RefusedRow { Line = row.Line, Key = row.Key, Field = row.Field }) },
    };

    public static RowOutcome ToOutcome(RuledOutcome message)
    {
        var outcome = new RowOutcome
        {
            RefusedRows = message.RefusedRows,
            RefusedFloats = message.RefusedFloats,
            RefusedOthers = message.RefusedOthers,
            MovedRows = message.MovedRows,
        };
        outcome.Refusals.AddRange(message.Refusals.Select(row => new RowRefusal(row.Line, row.Key, row.Field)));
        return outcome;
    }

    private static RuledField ToMessage(TableField field) =>
        new() { Name = field.Name, OwnsMetricName = field.OwnsMetricName, HasText = field.HasText, HasNumbers = field.HasNumbers };

    private static TableField ToField(RuledField field) => new(field.Name, field.OwnsMetricName, field.HasText, field.HasNumbers);
}
