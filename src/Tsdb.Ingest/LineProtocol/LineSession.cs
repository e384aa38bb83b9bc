using System.Runtime.CompilerServices;
using Tsdb.Ingest.Writing;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Records;
using Tsdb.Model.Time;
using Tsdb.Model.Writing;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// The state of one line protocol request: consumes the body incrementally and turns lines into samples and errors. Not thread-safe;
/// <see cref="LineProtocolWriter"/> rents it to one request at a time.
/// </summary>
internal sealed class LineSession
{
    private readonly LineProtocolOptions _options;
    private readonly SeriesKeyCache _cache;
    private readonly LineReader _reader;
    private readonly FieldResolver _resolver;
    private readonly ErrorList _errors;
    private readonly LineCarry _carry;
    private readonly LineValues _values;
    private readonly RuledLines _ruled = new();

    private LineProtocolTarget _target;
    private TimestampScale _scale;
    private RowSource _source;
    private bool _isOneStep; // the body must be appended whole or not at all
    private long _oldestNs;
    private long _line;         // number of the line to read next, 1-based
    private bool _isDiscarding; // in a rejected line
    private LineEnd _rejected;  // finds its end
    private bool _isAfterLineFeed; // the last byte discarded
    private LineFault _bodyFault; // the suspected format of the whole body, from its first line
    private IngestTally _tally;

    public LineSession(IAppender appender, LineProtocolOptions options, SeriesKeyCache cache, Relabeling? relabeling = null)
    {
        _target = new LineProtocolTarget(appender);
        _options = options;
        _cache = cache;
        var prefixTokens = new PrefixTokens(options.MaxLabels - 1);
        _reader = new LineReader(cache, prefixTokens);
        FieldRelabeler? relabeler = relabeling is null ? null : new FieldRelabeler(relabeling, options);
        _resolver = new FieldResolver(_reader, prefixTokens, new SeriesMapper(options, prefixTokens), cache, relabeler);
        _errors = new ErrorList(options);
        _carry = new LineCarry(options.MaxLineBytes);
        _values = new LineValues(_reader, _ruled, new WriteBatch(appender.ShardCount));
    }

    /// <summary>The samples not yet appended, and the durability state of those already appended.</summary>
    public WriteBatch Batch => _values.Batch;

    /// <summary>The database and retention policy of the lines.</summary>
    public LineContext Context { get; } = new();

    /// <summary>Collects skipped string fields; null if no callback is configured.</summary>
    public StringFieldCollector? StringFields { get => _values.StringFields; init => _values.StringFields = value; }

    /// <summary>The request's counts so far.</summary>
    public ref readonly IngestTally Tally => ref _tally;

    /// <summary>Starts a request, resetting all state.</summary>
    public void Begin(LineProtocolRequest request, LineProtocolTarget target)
    {
        _target = target;
        _resolver.Begin(target);
        _cache.SelectTenant(target.Appender.Tenant, target.Scope);
        _scale = new TimestampScale(request);
        _cache.CheckEvictions();
        Context.Begin(request, target);
        _ruled.Begin(request);
        (_source, _isOneStep, _values.IsRelabeled) = (request.Rules.Source, false, target.Relabeling is not null);
        UpdateScope();
        _reader.StoresOpaque = _options.StoreStrings && target.TypedAppender is not null;
        _values.Opaque.Reset();
        _line = 1;
        _isDiscarding = false;
        _bodyFault = LineFault.None;
        _tally = default;
        _carry.ReserveMemory = request.ReserveMemory;
        _errors.Take();
        StringFields?.Clear();
        Batch.Reset();
    }

    /// <summary>Consumes the next part of the body, buffering an incomplete last line.</summary>
    public void Feed(ReadOnlySpan<byte> piece)
    {
        _tally.BytesRead += piece.Length;
        _resolver.Begin(_target);
        while (_carry.Count > 0 && !piece.IsEmpty)
        {
            piece = piece[_carry.Fill(piece)..];
            _carry.RemoveFirst(ReadLines(_carry.Text, isFinal: false));
        }

        if (!piece.IsEmpty)
        {
            int read = ReadLines(piece, isFinal: false);
            _carry.Start(piece[read..]);
        }
    }

    /// <summary>Consumes the last part of the body and appends all remaining samples.</summary>
    public void Finish(ReadOnlySpan<byte> piece)
    {
        if (_carry.Count > 0)
        {
            Feed(piece);
            ReadLines(_carry.Text, isFinal: true);
        }
        else
        {
            _tally.BytesRead += piece.Length;
            ReadLines(piece, isFinal: true);
        }

        Context.DeclareListed();
        Append();
    }

    /// <summary>Consumes a whole body of <see cref="RecordRow"/>s. Only a row that is new or invalid is printed and parsed.</summary>
    public void FinishRows(ReadOnlySpan<byte> rows)
    {
        RowPrinter? printer = null;
        _isOneStep = true; // so that the caller can repeat events after a failure
        while (!rows.IsEmpty)
        {
            var row = new RecordRow(rows);
            rows = rows[row.Bytes.Length..];
            _tally.BytesRead += row.Bytes.Length;
            if (row.Bytes.Length <= _options.MaxLineBytes / RecordRow.MaxLineGrowth && _reader.TryRead(row) && TakePoint(row.Bytes, out _) == LineFault.None)
            {
                _line++;
            }
            else
            {
                ReadLines((printer ??= new RowPrinter()).Print(row), isFinal: true);
            }
        }

        Finish([]);
    }

    /// <summary>Ends a request, successful or not, and releases references that the next request does not need.</summary>
    public void End()
    {
        _reader.ReleaseCursor();
        _values.Opaque.Encoder.Trim();
        _carry.Clear();
        _ruled.End();
    }

    /// <summary>Frees the buffers that have grown large.</summary>
    public void Trim()
    {
        Batch.Trim();
        _ruled.Rows.Trim();
    }

    /// <summary>Builds the request's report.</summary>
    public WriteReport Report()
    {
        StringFields?.Report();
        if (Batch.Routed is { } routed)
        {
            _tally.Correct(routed);
            _tally.StringsWritten -= Math.Min(_tally.StringsWritten, routed.RejectedHistograms); // the owners count all opaque values as histograms
        }

        RowOutcome? outcome = Batch.HasOutcome ? Batch.Outcome : null;
        _tally.Correct(outcome);
        IReadOnlyList<WriteError> errors = _errors.Take();
        string? bodyError = null;
        if (_bodyFault != LineFault.None && _tally.LinesAccepted == 0)
        {
            bodyError = LineFaultText.Reason(_bodyFault, _options);
            errors = [.. errors.Take(1).Select(first => first with { Reason = bodyError })];
        }

        return new WriteReport
        {
            WrittenSamples = _tally.SamplesWritten,
            WrittenStrings = _tally.StringsWritten,
            WrittenLines = _tally.LinesAccepted,
            RefusedLines = _tally.LinesRejected,
            SkippedStringFields = _tally.StringsSkipped,
            DetectedPrecision = _scale.Detected,
            RoundedIntegers = _tally.IntegersRounded,
            Databases = Context.Databases,
            Misconception = bodyError,
            Errors = errors,
        }.With(outcome, _source, _options.MaxReportedErrors).With(Batch.Routed);
    }

    // Reads complete lines and returns the number of bytes consumed.
    private int ReadLines(ReadOnlySpan<byte> text, bool isFinal)
    {
        int at = 0;
        while (at < text.Length || _isDiscarding)
        {
            if (_isDiscarding)
            {
                at += Discard(text[at..], isFinal);
                if (_isDiscarding)
                {
                    return at;
                }

                continue;
            }

            // Scan each line only up to the length limit, regardless of the buffer size. A line that does not end by then is too long.
            ReadOnlySpan<byte> rest = text[at..];
            bool isCut = rest.Length > _options.MaxLineBytes;
            ReadOnlySpan<byte> window = isCut ? rest[.._options.MaxLineBytes] : rest;
            LineStatus status = _reader.Read(window, isFinal && !isCut);
            if (status is LineStatus.Incomplete or LineStatus.Refused)
            {
                if (status == LineStatus.Incomplete && !isCut)
                {
                    return at;
                }

                (LineFault fault, int faultAt) = status == LineStatus.Refused ? (_reader.Fault, _reader.FaultAt) : (LineFault.LineTooLong, 0);
                Reject(fault, window, faultAt);
                (_isDiscarding, _rejected) = (true, default);
                continue;
            }

            ReadOnlySpan<byte> line = window[.._reader.Consumed];
            at += line.Length;
            Take(status, window, line);
        }

        return text.Length;
    }

    private void Take(LineStatus status, ReadOnlySpan<byte> window, ReadOnlySpan<byte> line)
    {
        if (status is LineStatus.Point or LineStatus.PointBeforeMark)
        {
            LineFault fault = TakePoint(window, out int faultAt);
            if (fault != LineFault.None)
            {
                Reject(fault, window, faultAt);
            }
        }
        else if (WrongFormatDetector.HasCarriageReturnLines(line))
        {
            Reject(LineFault.CarriageReturns, window, 0);
        }
        else if (_line == 1 && !line.EndsWith("\n"u8) && WrongFormatDetector.HidesLines(line))
        {
            Reject(LineFault.MissingLineFeeds, window, 0);
        }
        else if (Context.TryApply(line, _line, out LineFault contextFault))
        {
            UpdateScope();
            if (contextFault != LineFault.None)
            {
                Reject(contextFault, window, 0);
            }
        }

        // Only a string can contain a line feed.
        _line += status == LineStatus.Point && !_reader.Fields.HasOpaque ? 1 : line.Count((byte)'\n');
    }

    private void UpdateScope()
    {
        CacheScope scope = _reader.Scope = Context.CurrentScope();
        long byPolicyNs = _target.Schema?.OldestKeptNs(scope.Database, scope.Policy) ?? long.MinValue;
        _ruled.Update(_target.Schema, scope.Database);
        _reader.ReadsNotes = _ruled.IsOn;
        _oldestNs = Context.LacksPolicy ? long.MaxValue : Math.Max(Math.Max(_target.Appender.OldestAcceptedTimestampNs, byPolicyNs), Timestamps.EarliestNs);
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private LineFault TakePoint(ReadOnlySpan<byte> text, out int faultAt)
    {
        faultAt = _reader.TimestampAt;
        long timestampNs = _scale.DefaultNs;
        if (_reader.HasTimestamp)
        {
            timestampNs = _reader.Timestamp;
            if (!_scale.TryScale(ref timestampNs))
            {
                return LineFault.TimestampOutOfRange;
            }
        }

        if (timestampNs < _oldestNs || timestampNs > Timestamps.LatestNs)
        {
            return timestampNs is < Timestamps.EarliestNs or > Timestamps.LatestNs ? LineFault.TimestampOutOfRange
                : Context.LacksPolicy ? LineFault.NoDefaultPolicy
                : LineFault.BeyondRetention;
        }

        LineFields fields = _reader.Fields;
        if (fields.HasOpaque && _reader.StoresOpaque && _values.Opaque.Encoder.HasLongString(text, fields, _options.MaxStringBytes, ref faultAt))
        {
            return LineFault.StringTooLong;
        }

        if (!_reader.IsResolved || _reader.GroupId == 0)
        {
            if (Context.DeclareListed())
            {
                UpdateScope(); // or the first line would declare autogen
            }

            LineFault fault = _resolver.Resolve(text, timestampNs, _target, ref _tally, out faultAt);
            if (fault != LineFault.None)
            {
                return fault;
            }

            if (_target.Schema?.Generation > _reader.Scope.Generation)
            {
                UpdateScope(); // a field has changed its type, so the cache must no longer hide values of its former type
            }
            else if (_ruled.IsOn)
            {
                _ruled.Update(_target.Schema, _reader.Scope.Database); // its table may have a new field
            }
        }

        if (_ruled.IsOn && _ruled.RuleOf(_reader.Prefix.Of(text), _reader.Note) is { } rule)
        {
            if (_ruled.FindFormerTags(_target) is { } former && former.MayBeAt(timestampNs)
                && former.Find(timestampNs, _resolver.TagsOf(text, _target)) is { } tag)
            {
                _resolver.RejectionReason = $"its field {tag} is a tag of a stored row with its time and other tags; write it as a tag, or delete that row";
                return LineFault.RejectedByEngine;
            }

            _values.AddRow(text, timestampNs, rule, _line, ref _tally);
        }
        else if (fields.HasOpaque)
        {
            _values.AddMixed(text, timestampNs, ref _tally);
        }
        else
        {
            _values.AddFloats(fields.Series, timestampNs, fields.Values, ref _tally);
        }

        _tally.IntegersRounded += fields.RoundedCount;
        _tally.LinesAccepted++;
        if (_values.IsFull(_options.SamplesPerAppend) && !_isOneStep)
        {
            Append();
        }

        return LineFault.None;
    }

    private void Append()
    {
        if (_values.TryAppend(_target.Appender, ref _tally))
        {
            _cache.CheckEvictions();
            UpdateScope(); // a long request must register a dropped field again
        }
    }

    private int Discard(ReadOnlySpan<byte> text, bool isFinal)
    {
        _isDiscarding = !_rejected.TrySkip(text, isFinal, out int length);
        _line += text[..length].Count((byte)'\n');
        _isAfterLineFeed = length > 0 ? text[length - 1] == '\n' : _isAfterLineFeed;
        if (!_isDiscarding)
        {
            _errors.SetLastLine(_tally.LinesRejected - 1, _isAfterLineFeed ? _line - 1 : _line);
        }

        return length;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private void Reject(LineFault fault, ReadOnlySpan<byte> text, int at)
    {
        if (_tally is { LinesRejected: 0, LinesAccepted: 0 } && fault != LineFault.RejectedByEngine)
        {
            _bodyFault = WrongFormatDetector.Recognize(text, fault, at);
        }

        _tally.LinesRejected++;
        _errors.Add(fault, text, at, _line, fault == LineFault.RejectedByEngine ? _resolver.RejectionReason : null);
    }
}
