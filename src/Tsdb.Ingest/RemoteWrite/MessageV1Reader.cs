using System.Buffers;
using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>Reads the message <c>prometheus.WriteRequest</c> of remote write 1.0. Not thread-safe; reused from request to request.</summary>
/// <remarks>
/// Fields: WriteRequest 1 series, 3 metadata; TimeSeries 1 label, 2 sample, 3 exemplar, 4 histogram; Label 1 name, 2 value; MetricMetadata 1 type,
/// 2 family, 4 help, 5 unit. The bytes of a series' label fields are its key in the cache.
/// Source: https://prometheus.io/docs/specs/prw/remote_write_spec.
/// </remarks>
/// <param name="sink">Receives the decoded data.</param>
/// <param name="cache">The series cache, keyed by label fields.</param>
/// <param name="labels">Checks the labels of new series.</param>
/// <param name="replicas">Deduplicates HA replicas; null if that is off.</param>
internal sealed class MessageV1Reader(SampleSink sink, SeriesHandleCache cache, LabelChecker labels, ReplicaFilter? replicas)
{
    private const byte LengthDelimited = 2;
    private const byte SeriesTag = (1 << 3) | LengthDelimited;
    private const byte MetadataTag = (3 << 3) | LengthDelimited;
    private const byte LabelTag = (1 << 3) | LengthDelimited;
    private const byte SampleTag = (2 << 3) | LengthDelimited;
    private const byte ExemplarTag = (3 << 3) | LengthDelimited;
    private const byte HistogramTag = (4 << 3) | LengthDelimited;
    private const byte NameTag = (1 << 3) | LengthDelimited;
    private const byte ValueTag = (2 << 3) | LengthDelimited;

    private readonly SeriesSampleReader _samples = new(sink, SampleTag, HistogramTag);
    private readonly ExemplarReader _exemplars = new(sink, ExemplarTag);
    private readonly ArrayBufferWriter<byte> _gathered = new(256);
    private SeriesHandleCursor _cursor;

    /// <summary>Reads a message into the sink; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="position">The final offset; on failure, just past the malformed field.</param>
    public bool TryRead(ReadOnlySpan<byte> message, out int position)
    {
        _cursor = default; // an idle reader must not keep a generation of the cache alive
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                SeriesTag => reader.TryReadBytes(out ReadOnlySpan<byte> series) && TryTakeSeries(series, reader.Position),
                MetadataTag => reader.TryReadBytes(out ReadOnlySpan<byte> metadata) && TryTakeMetadata(metadata),
                _ => reader.TrySkip(tag),
            };
        }

        position = reader.Position;
        _cursor = default;
        return isRead;
    }

    /// <summary>Reads some series of the message that was read last; false when one is malformed.</summary>
    public bool TryReadAgain(ReadOnlySpan<byte> message, IReadOnlyList<Range> places, out int position)
    {
        position = 0;
        bool isRead = true;
        for (int i = 0; isRead && i < places.Count; i++)
        {
            isRead = TryTakeSeries(message[places[i]], position = places[i].End.Value);
        }

        _cursor = default;
        return isRead;
    }

    private bool TryTakeSeries(ReadOnlySpan<byte> series, int end)
    {
        bool isKnown = cache.TryFindNext(series, SampleTag, ref _cursor, out int keyLength, out SeriesHandle handle);
        if (!isKnown)
        {
            if (!TryMeasureLabels(series, out keyLength))
            {
                return false;
            }

            isKnown = cache.TryFind(series[..keyLength], ref _cursor, out handle);
        }

        ReadOnlySpan<byte> key = series[..keyLength];
        ReadOnlySpan<byte> rest = series[keyLength..];
        bool isOneSample = rest.Length >= 2 && rest[0] == SampleTag && rest[1] == rest.Length - 2;
        bool isTaken = isKnown && isOneSample && cache.Replica == 0
            ? _samples.TryTakeSample(rest[2..], handle, new LabelFields(key), replica: null)
            : (isKnown && isOneSample && TryTakeOwned(key, rest[2..], handle)) || TryTakeAny(key, rest, isKnown, handle, (end - series.Length)..end);
        sink.AppendIfLarge();
        return isTaken;
    }

    // Takes a sample that its HA replica is known to own; false leaves any other to the slow path.
    private bool TryTakeOwned(ReadOnlySpan<byte> key, ReadOnlySpan<byte> sample, SeriesHandle handle)
    {
        if (handle == NoSeries.Unresolved || !SampleMessage.TryRead(sample, out long timestampMs, out double value, out long startMs) || startMs != 0
            || replicas!.Find(cache.Replica)?.Owns(timestampMs) != true)
        {
            return false;
        }

        if (sink.Add(handle, timestampMs, value) is var fault and not SeriesFault.None)
        {
            sink.Reject(new LabelFields(key), fault, samples: 1);
        }

        return true;
    }

    // Slow path for everything except a cached series with one sample that is kept.
    private bool TryTakeAny(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rest, bool isKnown, SeriesHandle handle, Range place)
    {
        if (!TryCount(rest, out int labelCount, out int sampleCount, out int exemplarCount))
        {
            return false;
        }

        if (labelCount > 0)
        {
            // Labels after samples are valid protobuf, although no known sender writes them.
            key = Gather(key, rest);
            isKnown = cache.TryFind(key, ref _cursor, out handle);
        }

        HaReplica? replica = null;
        SeriesFault fault = replicas is null ? SeriesFault.None : Identify(key, isKnown, out replica);
        bool isUnrelated = replica?.Standing == ReplicaStanding.Unrelated; // which can change, so the cache keeps its replica and not its handle
        if (isUnrelated)
        {
            (replica, isKnown) = (null, false);
        }
        else if (replica is not null)
        {
            if (!_samples.TryMeasure(rest, exemplarCount, replica.HorizonMs, out SeriesContent content))
            {
                return false;
            }

            if (!replicas!.Admits(replica, content, place, out fault) && fault == SeriesFault.None)
            {
                if (replica.Standing == ReplicaStanding.Unchecked && content.Samples > 0
                    && CheckLabels(key, replica, out ReadOnlySpan<byte> canonical) == SeriesFault.None)
                {
                    replicas.Survey(replica, canonical);
                }

                return true;
            }
        }

        if (exemplarCount > 0 && !TryTakeExemplars(key, rest, exemplarCount, fault, replica))
        {
            return false;
        }

        if (sampleCount == 0)
        {
            return true; // exemplars alone do not create a series
        }

        fault = fault == SeriesFault.None && (!isKnown || handle == NoSeries.Unresolved) ? Resolve(key, replica, caches: !isUnrelated, out handle) : fault;
        if (fault != SeriesFault.None)
        {
            sink.Reject(new LabelFields(key), fault, sampleCount);
            return true;
        }

        return _samples.TryTakeAll(rest, handle, new LabelFields(key), replica);
    }

    // The labels are needed for a new series, and for the first of each replica in a request.
    private SeriesFault Identify(ReadOnlySpan<byte> key, bool isKnown, out HaReplica? replica)
    {
        replica = null;
        if (isKnown && (cache.Replica == 0 || (replica = replicas!.Find(cache.Replica)) is not null))
        {
            return SeriesFault.None;
        }

        SeriesFault fault = CheckLabels(key, replica: null, out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? replicas!.Identify(canonical, out replica) : fault;
        if (replica is not null && !isKnown)
        {
            cache.Add(key, NoSeries.Unresolved, replica.Id);
        }

        return fault;
    }

    private SeriesFault Resolve(ReadOnlySpan<byte> key, HaReplica? replica, bool caches, out SeriesHandle handle)
    {
        handle = default;
        bool remembers = caches && replica is null;
        if (remembers && sink.FindRejected(key) is not SeriesFault.None and var rejected)
        {
            return rejected;
        }

        SeriesFault fault = CheckLabels(key, replica, out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? sink.Resolve(canonical, out handle) : fault;
        if (fault == SeriesFault.None && caches)
        {
            cache.Add(key, handle, replica?.Id ?? 0);
            sink.Tally.SeriesLookups++;
        }
        else if (remembers)
        {
            sink.NoteRejected(key, fault);
        }

        return fault;
    }

    private SeriesFault CheckLabels(ReadOnlySpan<byte> key, HaReplica? replica, out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        labels.Begin(omitted: replica is null ? null : replicas!.ReplicaLabel);
        var reader = new ProtobufReader(key);
        SeriesFault fault = SeriesFault.None;
        while (fault == SeriesFault.None && TryReadLabel(ref reader, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value))
        {
            fault = labels.Add(name, value);
        }

        return fault == SeriesFault.None ? labels.Finish(out canonical) : fault;
    }

    private bool TryTakeExemplars(ReadOnlySpan<byte> key, ReadOnlySpan<byte> rest, int count, SeriesFault fault, HaReplica? replica)
    {
        if (fault == SeriesFault.None && CheckLabels(key, replica, out ReadOnlySpan<byte> canonical) == SeriesFault.None)
        {
            return _exemplars.TryTakeAll(rest, canonical, default(LabelForm));
        }

        sink.Tally.ExemplarsDropped += count;
        return true;
    }

    private bool TryTakeMetadata(ReadOnlySpan<byte> metadata)
    {
        const byte typeTag = 1 << 3;
        const byte familyTag = (2 << 3) | LengthDelimited;
        const byte helpTag = (4 << 3) | LengthDelimited;
        const byte unitTag = (5 << 3) | LengthDelimited;
        ulong type = 0;
        ReadOnlySpan<byte> family = default, help = default, unit = default;
        var reader = new ProtobufReader(metadata);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                typeTag => reader.TryReadVarint(out type),
                familyTag => reader.TryReadBytes(out family),
                helpTag => reader.TryReadBytes(out help),
                unitTag => reader.TryReadBytes(out unit),
                _ => reader.TrySkip(tag),
            };
        }

        if (isRead)
        {
            sink.SetMetadata(family, type, help, unit);
        }

        return isRead;
    }

    // The label fields at the start of a series, each well formed.
    private static bool TryMeasureLabels(ReadOnlySpan<byte> series, out int length)
    {
        length = 0;
        var reader = new ProtobufReader(series);
        while (length < series.Length && series[length] == LabelTag)
        {
            if (!reader.TryReadTag(out _) || !reader.TryReadBytes(out ReadOnlySpan<byte> label) || !TryReadLabel(label, out _, out _))
            {
                return false;
            }

            length = reader.Position;
        }

        return true;
    }

    private static bool TryCount(ReadOnlySpan<byte> rest, out int labelCount, out int sampleCount, out int exemplarCount)
    {
        labelCount = 0;
        sampleCount = 0;
        exemplarCount = 0;
        var reader = new ProtobufReader(rest);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag);
            if (isRead && tag == LabelTag)
            {
                labelCount++;
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> label) && TryReadLabel(label, out _, out _);
                continue;
            }

            sampleCount += tag is SampleTag or HistogramTag ? 1 : 0;
            exemplarCount += tag == ExemplarTag ? 1 : 0;
            isRead = isRead && reader.TrySkip(tag);
        }

        return isRead;
    }

    // Concatenates all label fields of a series, as if they were contiguous at its start.
    private ReadOnlySpan<byte> Gather(ReadOnlySpan<byte> first, ReadOnlySpan<byte> rest)
    {
        _gathered.ResetWrittenCount();
        _gathered.Write(first);
        var reader = new ProtobufReader(rest);
        while (!reader.IsAtEnd && reader.TryReadTag(out uint tag))
        {
            int start = reader.Position;
            reader.TrySkip(tag);
            if (tag == LabelTag)
            {
                _gathered.Write([LabelTag]);
                _gathered.Write(rest[start..reader.Position]);
            }
        }

        return _gathered.WrittenSpan;
    }

    // Reads the next label of a key, in which all labels are well formed.
    private static bool TryReadLabel(scoped ref ProtobufReader key, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = default;
        value = default;
        return !key.IsAtEnd && key.TryReadTag(out _) && key.TryReadBytes(out ReadOnlySpan<byte> label) && TryReadLabel(label, out name, out value);
    }

    private static bool TryReadLabel(ReadOnlySpan<byte> label, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value)
    {
        name = default;
        value = default;
        var reader = new ProtobufReader(label);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && tag switch
            {
                NameTag => reader.TryReadBytes(out name),
                ValueTag => reader.TryReadBytes(out value),
                _ => reader.TrySkip(tag),
            };
        }

        return isRead;
    }

    // Each label of an exemplar is a field of its own.
    private readonly struct LabelForm : IExemplarLabels
    {
        public bool TryRead(ReadOnlySpan<byte> field, ExemplarLabels labels)
        {
            bool isRead = TryReadLabel(field, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value);
            labels.Add(name, value);
            return isRead;
        }
    }

    // The label fields of a series, as in its key.
    private readonly ref struct LabelFields(ReadOnlySpan<byte> key) : ISeriesLabels
    {
        private readonly ReadOnlySpan<byte> _key = key;

        public void AddTo(SeriesText text)
        {
            var reader = new ProtobufReader(_key);
            while (TryReadLabel(ref reader, out ReadOnlySpan<byte> name, out ReadOnlySpan<byte> value))
            {
                text.Add(name, value);
            }
        }
    }
}
