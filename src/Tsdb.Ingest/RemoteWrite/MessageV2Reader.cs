using Tsdb.Ingest.Protobuf;
using Tsdb.Ingest.SeriesKeys;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Labels;
using Tsdb.Model.Placement;

namespace Tsdb.Ingest.RemoteWrite;

/// <summary>
/// Reads the remote-write 2.0 message <c>io.prometheus.write.v2.Request</c> in two passes: first the symbols, which may appear anywhere, then the series. Not
/// thread-safe; reused across requests.
/// </summary>
/// <remarks>
/// Request fields: 4 symbol, 5 series. The text of a series' labels, in the order they come in, is its key in the cache.
/// Source: https://prometheus.io/docs/specs/prw/remote_write_spec_2_0.
/// </remarks>
internal sealed class MessageV2Reader
{
    private const uint SymbolTag = (4 << 3) | 2;
    private const uint SeriesTag = (5 << 3) | 2;

    /// <summary>Terminates a key when it is matched against the cache's prediction.</summary>
    private const byte KeyStop = 0;

    /// <summary>
    /// The limit on expanded label bytes. A 32 MiB message could expand to terabytes by repeatedly referencing one long symbol; a legitimate one of that size
    /// expands to about 10% of this limit.
    /// </summary>
    private const long MaxKeyBytes = 1L << 30;

    private readonly SampleSink _sink;
    private readonly SeriesHandleCache _cache;
    private readonly LabelChecker _labels;
    private readonly RemoteWriteOptions _options;
    private readonly ReplicaFilter? _replicas;
    private readonly MessageSymbols _symbols = new();
    private readonly SeriesReferences _series;
    private readonly MetadataForwarder _metadata;
    private readonly SeriesSampleReader _samples;
    private readonly ExemplarReader _exemplars;
    private byte[] _key = new byte[512];
    private int _keyLength; // of the most recently looked-up series
    private long _keyBytes;
    private SeriesHandleCursor _cursor;

    /// <summary>Creates a reader.</summary>
    /// <param name="sink">Receives the decoded data.</param>
    /// <param name="cache">The series cache, keyed by label text.</param>
    /// <param name="labels">Checks the labels of new series.</param>
    /// <param name="options">Limits.</param>
    /// <param name="replicas">Deduplicates HA replicas; null if that is off.</param>
    public MessageV2Reader(SampleSink sink, SeriesHandleCache cache, LabelChecker labels, RemoteWriteOptions options, ReplicaFilter? replicas)
    {
        _replicas = replicas;
        _sink = sink;
        _cache = cache;
        _labels = labels;
        _options = options;
        _series = new SeriesReferences(options.MaxLabels);
        _samples = new SeriesSampleReader(sink, SeriesReferences.SampleTag, SeriesReferences.HistogramTag);
        _exemplars = new ExemplarReader(sink, SeriesReferences.ExemplarTag);
        _metadata = new MetadataForwarder(_symbols, _series, sink);
    }

    /// <summary>Reads a message into the sink; false when it is malformed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="position">The final offset; on failure, just past the malformed field.</param>
    /// <exception cref="MalformedMessageException">The expanded message exceeds a limit.</exception>
    public bool TryRead(ReadOnlySpan<byte> message, out int position)
    {
        _cursor = default; // an idle reader must not keep a generation of the cache alive
        _keyBytes = 0;
        _metadata.Begin();
        bool isRead = TryReadSymbols(message, out position);
        var reader = new ProtobufReader(message);
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag) && (tag == SeriesTag
                ? reader.TryReadBytes(out ReadOnlySpan<byte> series) && TryTakeSeries(message, series, reader.Position)
                : reader.TrySkip(tag));
            position = reader.Position;
        }

        _cursor = default;
        return isRead;
    }

    /// <summary>Reads some series of the message that was read last; false when one is malformed.</summary>
    public bool TryReadAgain(ReadOnlySpan<byte> message, IReadOnlyList<Range> places, out int position)
    {
        (position, _keyBytes) = (0, 0);
        bool isRead = true;
        for (int i = 0; isRead && i < places.Count; i++)
        {
            isRead = TryTakeSeries(message, message[places[i]], position = places[i].End.Value);
        }

        _cursor = default;
        return isRead;
    }

    private bool TryReadSymbols(ReadOnlySpan<byte> message, out int position)
    {
        _symbols.Clear();
        var reader = new ProtobufReader(message);
        bool isRead = true;
        while (isRead && !reader.IsAtEnd)
        {
            isRead = reader.TryReadTag(out uint tag);
            if (isRead && tag == SymbolTag)
            {
                isRead = reader.TryReadBytes(out ReadOnlySpan<byte> symbol);
                if (_symbols.Count == _options.MaxSymbols)
                {
                    throw new MalformedMessageException(
                        $"The message has more symbols than the limit of {_options.MaxSymbols} (setting {nameof(_options.MaxSymbols)}).");
                }

                _symbols.Add(message, reader.Position - symbol.Length, symbol.Length);
                continue;
            }

            isRead = isRead && reader.TrySkip(tag);
        }

        position = reader.Position;
        return isRead;
    }

    private bool TryTakeSeries(ReadOnlySpan<byte> message, ReadOnlySpan<byte> series, int end)
    {
        if (!_series.TryRead(series))
        {
            return false;
        }

        SeriesFault fault = CheckReferences();
        SeriesHandle handle = default;
        bool isKnown = fault == SeriesFault.None && IsKnown(message, out handle);
        HaReplica? replica = null;
        fault = _replicas is null || fault != SeriesFault.None ? fault : Identify(message, isKnown, out replica);
        bool isUnrelated = replica?.Standing == ReplicaStanding.Unrelated; // which can change, so the cache keeps its replica and not its handle
        if (isUnrelated)
        {
            (replica, isKnown) = (null, false);
        }
        else if (replica is not null)
        {
            if (!_samples.TryMeasure(series, _series.ExemplarCount, replica.HorizonMs, out SeriesContent content))
            {
                return false;
            }

            if (!_replicas!.Admits(replica, content, (end - series.Length)..end, out fault) && fault == SeriesFault.None)
            {
                if (replica.Standing == ReplicaStanding.Unchecked && content.Samples > 0
                    && CheckLabels(message, replica, out ReadOnlySpan<byte> canonical) == SeriesFault.None)
                {
                    _replicas.Survey(replica, canonical);
                }

                return true;
            }
        }

        if (_series.ExemplarCount > 0 && !TryTakeExemplars(message, series, fault, replica))
        {
            return false;
        }

        if (fault == SeriesFault.None && _series.SampleCount + _series.HistogramCount == 0)
        {
            return true; // Prometheus sends exemplars as separate entries, which do not create series
        }

        if (fault == SeriesFault.None && (!isKnown || handle == NoSeries.Unresolved))
        {
            fault = Resolve(message, replica, caches: !isUnrelated, out handle);
        }

        var labels = new LabelSymbols(message, _symbols, _series.References);
        if (fault != SeriesFault.None)
        {
            _sink.Reject(labels, fault, _series.SampleCount + _series.HistogramCount);
            return true;
        }

        if (handle.IsStored())
        {
            _metadata.Take(message);
        }

        bool isTaken = _samples.TryTakeAll(series, handle, labels, replica);
        _sink.AppendIfLarge();
        return isTaken;
    }

    private SeriesFault CheckReferences()
    {
        if (_series.IsTruncated)
        {
            return SeriesFault.TooManyLabels;
        }

        if (_series.Count % 2 != 0)
        {
            return SeriesFault.OddReferences;
        }

        foreach (uint reference in _series.References)
        {
            if (reference >= (uint)_symbols.Count)
            {
                return SeriesFault.UnknownSymbol;
            }

            if (!_symbols.IsValid(reference))
            {
                return SeriesFault.InvalidUtf8;
            }
        }

        return _series.SampleCount + _series.HistogramCount + _series.ExemplarCount == 0 ? SeriesFault.NoSamples : SeriesFault.None;
    }

    private bool IsKnown(ReadOnlySpan<byte> message, out SeriesHandle handle)
    {
        int length = 0;
        foreach (uint reference in _series.References)
        {
            ReadOnlySpan<byte> symbol = _symbols.TextOf(message, reference);
            if (_key.Length < length + symbol.Length + 2)
            {
                Array.Resize(ref _key, Math.Max(_key.Length * 2, length + symbol.Length + 2));
            }

            symbol.CopyTo(_key.AsSpan(length));
            length += symbol.Length;
            _key[length++] = CanonicalLabels.Terminator; // never occurs in a valid symbol, so different labels have different keys
        }

        _keyBytes += length;
        if (_keyBytes > MaxKeyBytes)
        {
            throw new MalformedMessageException($"The series labels in the message total more than {MaxKeyBytes} bytes.");
        }

        _keyLength = length;
        _key[length] = KeyStop;
        bool isNext = _cache.TryFindNext(_key.AsSpan(0, length + 1), KeyStop, ref _cursor, out int found, out handle) && found == length;
        return isNext || _cache.TryFind(KeyOf(length), ref _cursor, out handle);
    }

    // The labels are needed for a new series, and for the first of each replica in a request.
    private SeriesFault Identify(ReadOnlySpan<byte> message, bool isKnown, out HaReplica? replica)
    {
        replica = null;
        if (isKnown && (_cache.Replica == 0 || (replica = _replicas!.Find(_cache.Replica)) is not null))
        {
            return SeriesFault.None;
        }

        SeriesFault fault = CheckLabels(message, replica: null, out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? _replicas!.Identify(canonical, out replica) : fault;
        if (replica is not null && !isKnown)
        {
            _cache.Add(KeyOf(_keyLength), NoSeries.Unresolved, replica.Id);
        }

        return fault;
    }

    private SeriesFault Resolve(ReadOnlySpan<byte> message, HaReplica? replica, bool caches, out SeriesHandle handle)
    {
        handle = default;
        bool remembers = caches && replica is null;
        if (remembers && _sink.FindRejected(KeyOf(_keyLength)) is not SeriesFault.None and var rejected)
        {
            return rejected;
        }

        SeriesFault fault = CheckLabels(message, replica, out ReadOnlySpan<byte> canonical);
        fault = fault == SeriesFault.None ? _sink.Resolve(canonical, out handle) : fault;
        if (fault == SeriesFault.None && caches)
        {
            _cache.Add(KeyOf(_keyLength), handle, replica?.Id ?? 0);
            _sink.Tally.SeriesLookups++;
        }
        else if (remembers)
        {
            _sink.NoteRejected(KeyOf(_keyLength), fault);
        }

        return fault;
    }

    private SeriesFault CheckLabels(ReadOnlySpan<byte> message, HaReplica? replica, out ReadOnlySpan<byte> canonical)
    {
        canonical = default;
        _labels.Begin(omitted: replica is null ? null : _replicas!.ReplicaLabel);
        ReadOnlySpan<uint> references = _series.References;
        for (int i = 0; i < references.Length; i += 2)
        {
            ReadOnlySpan<byte> name = _symbols.TextOf(message, references[i]);
            SeriesFault fault = _labels.Add(name, _symbols.TextOf(message, references[i + 1]));
            if (fault != SeriesFault.None)
            {
                return fault;
            }
        }

        return _labels.Finish(out canonical);
    }

    private bool TryTakeExemplars(ReadOnlySpan<byte> message, ReadOnlySpan<byte> series, SeriesFault fault, HaReplica? replica)
    {
        if (fault == SeriesFault.None && CheckLabels(message, replica, out ReadOnlySpan<byte> canonical) == SeriesFault.None)
        {
            return _exemplars.TryTakeAll(series, canonical, new LabelForm(message, _symbols));
        }

        _sink.Tally.ExemplarsDropped += _series.ExemplarCount;
        return true;
    }

    private ReadOnlySpan<byte> KeyOf(int length) => _key.AsSpan(0, length);

    // An exemplar refers to symbols for its labels, all in one field.
    private readonly ref struct LabelForm(ReadOnlySpan<byte> message, MessageSymbols symbols) : IExemplarLabels
    {
        private readonly ReadOnlySpan<byte> _message = message;

        public bool TryRead(ReadOnlySpan<byte> field, ExemplarLabels labels)
        {
            var reader = new ProtobufReader(field);
            while (!reader.IsAtEnd)
            {
                if (!reader.TryReadVarint(out ulong name) || !reader.TryReadVarint(out ulong value)
                    || name >= (ulong)symbols.Count || value >= (ulong)symbols.Count)
                {
                    return false;
                }

                labels.Add(symbols.TextOf(_message, (uint)name), symbols.TextOf(_message, (uint)value));
            }

            return true;
        }
    }

    // The label symbols of a series; the references may be invalid.
    private readonly ref struct LabelSymbols(ReadOnlySpan<byte> message, MessageSymbols symbols, ReadOnlySpan<uint> references) : ISeriesLabels
    {
        private readonly ReadOnlySpan<byte> _message = message;
        private readonly ReadOnlySpan<uint> _references = references;

        public void AddTo(SeriesText text)
        {
            for (int i = 0; i + 1 < _references.Length; i += 2)
            {
                text.Add(TextOf(_references[i]), TextOf(_references[i + 1]));
            }
        }

        private ReadOnlySpan<byte> TextOf(uint reference) => reference < (uint)symbols.Count ? symbols.TextOf(_message, reference) : "?"u8;
    }
}
