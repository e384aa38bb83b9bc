using Tsdb.Model.Errors;
using Tsdb.Model.Placement;
using Tsdb.Model.Samples;
using Tsdb.Model.Writing;
using Tsdb.Storage.State;
using Tsdb.Storage.Wal.Format;

namespace Tsdb.Storage.Wal.Replay;

/// <summary>Decodes intact records and passes their contents to a visitor. Not thread-safe.</summary>
/// <param name="visitor">Receives the contents.</param>
/// <param name="knownSlots">Slots that the visitor already knows; the slots of SERIES records are added.</param>
internal sealed class WalRecordReplay(IWalVisitor visitor, SlotSet knownSlots)
{
    private const WalRecordFlags KnownFlags = WalRecordFlags.Lz4;
    private const string Undecodable = "a record's content cannot be decoded";

    private readonly WalSampleColumns _samples = new();
    private readonly HistogramColumns _opaque = new();
    private readonly WalSeriesBatch _series = new();
    private readonly WalPayloadReader _payloads = new();

    /// <summary>The number of records replayed.</summary>
    public long RecordCount { get; private set; }

    /// <summary>The number of series replayed.</summary>
    public long SeriesCount { get; private set; }

    /// <summary>Whether any deletion markers were found.</summary>
    public bool HasDeletions { get; private set; }

    /// <summary>The payloads of the last two position markers.</summary>
    public IReadOnlyList<byte[]> PositionMarks { get; private set; } = [];

    /// <summary>The number of samples replayed.</summary>
    public long SampleCount { get; private set; }

    /// <summary>The highest sequence number seen.</summary>
    public ulong HighestSequence { get; private set; }

    /// <summary>Observes a sequence number found outside a record.</summary>
    public void Observe(ulong sequence) => HighestSequence = Math.Max(HighestSequence, sequence);

    /// <summary>Replays a record. Returns null on success, or a description of what was lost.</summary>
    /// <exception cref="DataFolderException">A newer version wrote the record.</exception>
    public string? Apply(in WalRecordHeader header, ReadOnlySpan<byte> record, string path, long offsetBytes)
    {
        if ((header.Flags & ~KnownFlags) != 0)
        {
            throw NewerVersionError(path, offsetBytes, $"with flags {(byte)header.Flags}");
        }

        Observe(header.Sequence);
        RecordCount++;
        return header.Type switch
        {
            WalRecordType.Series => _payloads.TryRead(header, record, out ReadOnlySpan<byte> payload) ? ApplySeries(header, payload) : Undecodable,
            WalRecordType.Samples => _payloads.TryRead(header, record, out ReadOnlySpan<byte> payload) ? ApplySamples(header, payload) : Undecodable,
            WalRecordType.Opaque =>
                _payloads.TryRead(header, record, out ReadOnlySpan<byte> payload) ? ApplyOpaque(header, payload) : Undecodable,
            WalRecordType.Mark => _payloads.TryRead(header, record, out ReadOnlySpan<byte> payload) ? ApplyMark(header, payload) : Undecodable,
            _ => throw NewerVersionError(path, offsetBytes, $"of type {(byte)header.Type}"),
        };
    }

    private string? ApplyMark(in WalRecordHeader header, ReadOnlySpan<byte> payload)
    {
        HasDeletions |= header.Sequence > 0;
        if (payload is [MarkPayload.Position, ..])
        {
            PositionMarks = [.. PositionMarks.TakeLast(1), payload.ToArray()];
        }
        else if (payload is [MarkPayload.State, .. var batch])
        {
            List<StateRecord>? records = StateCodec.TryDecode(batch);
            visitor.OnState(records ?? []);
            return records is null ? Undecodable : null;
        }
        else if (IntentPayload.TryRead(payload) is { } intent)
        {
            Observe(intent.Sequence.Value); // even if none of its records survived, or a new write would pass for it
            visitor.OnIntent(intent);
        }

        return null;
    }

    /// <summary>Applies a SERIES record ahead of its order, and ignores other types. The record is replayed again in order.</summary>
    public void ApplySeriesEarly(in WalRecordHeader header, ReadOnlySpan<byte> record)
    {
        if (header.Type == WalRecordType.Series && (header.Flags & ~KnownFlags) == 0 && _payloads.TryRead(header, record, out ReadOnlySpan<byte> payload))
        {
            long seriesCount = SeriesCount;
            ApplySeries(header, payload);
            SeriesCount = seriesCount;
        }
    }

    private static DataFolderException NewerVersionError(string path, long offsetBytes, string what) => new(
        path, $"{path} contains a record {what} at byte {offsetBytes}, written by a newer release. Open the data directory with that release.");

    private string? ApplySeries(in WalRecordHeader header, ReadOnlySpan<byte> payload)
    {
        _series.Clear();
        if (!WalSeriesPayload.TryRead(payload, _series, omitted: visitor.NeedsRepeatedSeries ? null : knownSlots))
        {
            return Undecodable;
        }

        for (int i = 0; i < _series.Count; i++)
        {
            knownSlots.Add(_series.SlotAt(i));
            visitor.OnSeries(new TenantId(header.Tenant), new SequenceNumber(header.Sequence), _series.SlotAt(i), _series.LabelsAt(i));
        }

        SeriesCount += _series.Count;
        return null;
    }

    private string? ApplySamples(in WalRecordHeader header, ReadOnlySpan<byte> payload)
    {
        if (!WalSamplesPayload.TryRead(payload, _samples))
        {
            return Undecodable;
        }

        // Only after corruption: the slot's SERIES record was lost.
        int orphanCount = _samples.KeepOnly(knownSlots);
        if (_samples.Count > 0)
        {
            visitor.OnSamples(
                new TenantId(header.Tenant), new SequenceNumber(header.Sequence), _samples.Slots, _samples.TimestampsNs, _samples.Values);
            SampleCount += _samples.Count;
        }

        return DescribeOrphans(orphanCount);
    }

    private string? ApplyOpaque(in WalRecordHeader header, ReadOnlySpan<byte> payload)
    {
        _opaque.Clear();
        if (!WalOpaquePayload.TryRead(payload, _opaque))
        {
            return Undecodable;
        }

        HistogramColumns known = KeepOnlyKnown(_opaque);
        if (known.Count > 0)
        {
            visitor.OnOpaque(new TenantId(header.Tenant), new SequenceNumber(header.Sequence), known);
            SampleCount += known.Count;
        }

        return DescribeOrphans(_opaque.Count - known.Count);
    }

    private HistogramColumns KeepOnlyKnown(HistogramColumns opaque)
    {
        if (knownSlots.ContainsAll(opaque.Series))
        {
            return opaque;
        }

        var known = new HistogramColumns();
        for (int i = 0; i < opaque.Count; i++)
        {
            if (knownSlots.Contains(opaque.Series[i]))
            {
                known.Add(new SeriesRef(opaque.Series[i]), opaque.TimestampsNs[i], opaque.EncodedAt(i));
            }
        }

        return known;
    }

    private static string? DescribeOrphans(int count) => count == 0 ? null : $"{count} samples belong to series whose record is lost";
}
