using System.Runtime.CompilerServices;
using System.Text.Unicode;
using Tsdb.Model.Duplicates;
using Tsdb.Model.Placement;
using Tsdb.Model.Records;

namespace Tsdb.Ingest.LineProtocol;

/// <summary>
/// A single-pass, allocation-free line protocol parser. For each line it finds and looks up the prefix, then matches the fields against the prefix's cached
/// template. Results are valid until the next line is read. Not thread-safe.
/// </summary>
/// <remarks>
/// Grammar: <c>measurement{,key=value} key=value{,key=value} [timestamp]</c>. Scans are vectorized. A backslash only continues a scan and quotes matter only at
/// the start of a value, so one code path handles all lines. Cached prefixes and field keys were validated when first seen and are matched by their bytes;
/// everything else is validated here.
/// </remarks>
internal sealed class LineReader(SeriesKeyCache cache, PrefixTokens prefixTokens)
{
    private const int LinesAfterUnexpected = 32; // lines that skip the fast path after a miss, since misses tend to cluster

    private CacheCursor _cursor;
    private int _partStart;
    private int _generalLines; // remaining lines that skip the fast path
    private int _prefetchedLines; // remaining unpredicted lines before the next prefetch
    private int _matched; // the template index of an unexpected key; -1 for none

    /// <summary>The length of the last line, including its line ending. For a rejected line, use <see cref="LineEnd"/>.</summary>
    public int Consumed { get; private set; }

    /// <summary>The last line's measurement and tags as written.</summary>
    public TextRange Prefix { get; private set; }

    /// <summary>The cache's group of the last line; 0 when its prefix was not known, and then the prefix tokens hold its parts.</summary>
    public ulong GroupId { get; private set; }

    /// <summary>The last line's fields.</summary>
    public LineFields Fields { get; } = new();

    /// <summary>True if every field is resolved.</summary>
    public bool IsResolved { get; private set; }

    /// <summary>True when the last line has a timestamp.</summary>
    public bool HasTimestamp { get; private set; }

    /// <summary>The last line's timestamp in the unit of the text.</summary>
    public long Timestamp { get; private set; }

    /// <summary>What follows the last line's timestamp.</summary>
    public LineNote Note { get; private set; }

    /// <summary>Whether a line may have a <see cref="LineNote"/>.</summary>
    public bool ReadsNotes { get; set; }

    /// <summary>Why the last line was rejected.</summary>
    public LineFault Fault { get; private set; }

    /// <summary>The offset at which the error was detected.</summary>
    public int FaultAt { get; private set; }

    /// <summary>Where the last line's timestamp begins; its measurement when it has none.</summary>
    public int TimestampAt => HasTimestamp ? _partStart : Prefix.Start;

    /// <summary>Whether the <see cref="ExpectedFields"/> fast path is enabled. False only to compare the two paths.</summary>
    public bool ReadsExpectedFields { get; init; } = true;

    /// <summary>Whether strings and exact copies of wide integers are stored, and therefore need series.</summary>
    public bool StoresOpaque { get; set; }

    /// <summary>The cache scope of the lines being read.</summary>
    public CacheScope Scope { get; set; } = CacheScope.None;

    /// <summary>Reads the line at the start of <paramref name="text"/>.</summary>
    /// <param name="text">The text, starting at a line. Result positions are relative to its start.</param>
    /// <param name="isFinal">True when no text follows, so that the end of the text ends the line.</param>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public LineStatus Read(ReadOnlySpan<byte> text, bool isFinal)
    {
        int at = 0;
        if (text.IsEmpty || text[0] is <= (byte)' ' or (byte)'#')
        {
            _partStart = 0;
            LineStatus blank = BlankText.Skip(text, isFinal, out at);
            if (blank != LineStatus.Point)
            {
                Consumed = at;
                return blank;
            }
        }

        _partStart = at;
        if (cache.TryFindNext(text[at..], Scope, ref _cursor, out int prefixLength, out SeriesGroup group))
        {
            Prefix = new TextRange(at, prefixLength);
            GroupId = group.Id;
            at = LineScanner.SkipSpaces(text, at + prefixLength);
            return TryReadExpected(text, at, group, out int end) ? ReadTail(text, isFinal, end) : ReadFields(text, isFinal, at, group);
        }

        if (--_prefetchedLines <= 0)
        {
            cache.Prefetch(text[at..], Scope);
            _prefetchedLines = SeriesKeyCache.LinesPrefetched;
        }

        int prefixEnd = LineScanner.FindPrefixEnd(text, at);
        if (prefixEnd == text.Length && !isFinal)
        {
            return LineStatus.Incomplete;
        }

        Prefix = new TextRange(at, prefixEnd - at);
        if (!cache.TryFind(Prefix.Of(text), Scope, ref _cursor, out group))
        {
            if (ByteOrderMark.IsAt(text, at))
            {
                Consumed = at + ByteOrderMark.Length;
                return LineStatus.Blank; // the line starts after the BOM
            }

            LineFault fault = PrefixParser.Parse(text, Prefix, prefixTokens, out int faultAt);
            if (fault != LineFault.None)
            {
                return Reject(text, isFinal, fault, faultAt);
            }
        }

        GroupId = group.Id;
        at = LineScanner.SkipSpaces(text, prefixEnd);
        return group.Id != 0 && TryReadExpected(text, at, group, out int last) ? ReadTail(text, isFinal, last) : ReadFields(text, isFinal, at, group);
    }

    /// <summary>Reads a row as <see cref="Read"/> reads its line, if the series of all its fields are cached. Positions are relative to the row.</summary>
    public bool TryRead(RecordRow row)
    {
        bool isKnown = cache.TryFindNext(row.Bytes[RecordRow.HeaderBytes..], Scope, ref _cursor, out _, out SeriesGroup group)
            || cache.TryFind(row.SeriesKey, Scope, ref _cursor, out group);
        if (!isKnown || !RowFields.TryRead(row, group, Fields))
        {
            return false;
        }

        Prefix = new TextRange(RecordRow.HeaderBytes, row.SeriesKey.Length);
        (GroupId, IsResolved, HasTimestamp, Timestamp) = (group.Id, true, true, row.TimestampNs);
        Note = new LineNote(row.Rule);
        return true;
    }

    /// <summary>Releases the cache cursor, so that an idle reader does not keep an evicted generation alive.</summary>
    public void ReleaseCursor() => _cursor = default;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool TryReadExpected(ReadOnlySpan<byte> text, int at, SeriesGroup group, out int end)
    {
        LineFields fields = Fields;
        int expected = group.Handles.Length;
        end = -1;
        if (_generalLines > 0)
        {
            _generalLines--;
            return false;
        }

        if (!ReadsExpectedFields || expected > fields.Capacity)
        {
            return false;
        }

        fields.Clear();
        end = group.Template.HasOnlyNumbers
            ? ExpectedFields.ReadNumbers(text, at, group.Template, fields.FirstValues(expected), out int count)
            : ExpectedFields.ReadMixed(text, at, group.Template, fields, out count);
        if (end < 0)
        {
            _generalLines = LinesAfterUnexpected;
            return false;
        }

        _partStart = at;
        fields.Count = count;
        group.Handles[..count].CopyTo(fields.Series);
        IsResolved = true;
        return true;
    }

    // To keep the loop's state in registers, rare cases are separate calls and no position is passed by reference.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private LineStatus ReadFields(ReadOnlySpan<byte> text, bool isFinal, int at, SeriesGroup group)
    {
        LineFields fields = Fields;
        fields.Clear();
        FieldTemplate template = group.Template;
        ReadOnlySpan<SeriesHandle> handles = group.Handles;
        IsResolved = true;
        int expected = 0;
        for (int index = 0; ; index++)
        {
            _partStart = at;
            ref FieldToken token = ref fields.TokenAt(index);
            token.KeyStart = at;
            int matched = expected;
            int length = expected < handles.Length ? template.MatchAt(expected, text, at) : 0;
            if (length == 0)
            {
                length = ReadUnexpectedKey(text, at, template, expected, ref token);
                if (length < 0)
                {
                    return Reject(text, isFinal, token.Fault, at + ~length);
                }

                matched = _matched;
            }

            token.KeyLength = length - 1;
            at = fields.ReadValue(text, at + length, index, ref token);
            if (at < 0)
            {
                bool mayEndLater = token.Fault == LineFault.UnterminatedString && !isFinal;
                return mayEndLater ? LineStatus.Incomplete : Reject(text, isFinal, token.Fault, token.KeyStart + token.KeyLength + 1);
            }

            // A field that has changed its kind is resolved again, so that the catalog learns the new type.
            if (matched >= 0 && template.KindAt(matched) == token.Kind)
            {
                fields.SetSeries(index, handles[matched]);
                token.IsResolved = true;
                expected = matched + 1;
            }
            else
            {
                token.IsResolved = token.Kind == FieldKind.String && !StoresOpaque;
                IsResolved &= token.IsResolved;
                expected = Math.Max(expected, matched + 1);
            }

            if ((uint)at >= (uint)text.Length || text[at] != ',')
            {
                fields.Count = index + 1;
                if (fields.HasWideInteger && StoresOpaque)
                {
                    fields.AddExactCopies();
                    IsResolved = false;
                }

                return ReadTail(text, isFinal, at);
            }

            at++;
        }
    }

    // Returns the key's length including its '=', or the bitwise complement of the fault offset. Sets its index in the template.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private int ReadUnexpectedKey(ReadOnlySpan<byte> text, int start, FieldTemplate template, int expected, ref FieldToken token)
    {
        int end = LineScanner.FindKeyEnd(text, start);
        int length = end - start;
        bool isAtEnd = end == text.Length;
        if (length == 0)
        {
            token.Fault = isAtEnd || text[end] == '\n' ? LineFault.MissingFields : LineFault.BadFieldKey;
            return ~0;
        }

        if (isAtEnd || text[end] != '=')
        {
            token.Fault = LineFault.MissingFieldEquals;
            return ~length;
        }

        ReadOnlySpan<byte> key = text.Slice(start, length + 1);
        _matched = template.IndexOf(key, expected);
        if (_matched < 0 && !Utf8.IsValid(key))
        {
            token.Fault = LineFault.InvalidUtf8;
            return ~0;
        }

        return length + 1;
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private LineStatus ReadTail(ReadOnlySpan<byte> text, bool isFinal, int at)
    {
        at = LineScanner.SkipSpaces(text, at);
        HasTimestamp = (uint)at < (uint)text.Length && text[at] is not ((byte)'\n' or (byte)'\r');
        if (HasTimestamp)
        {
            _partStart = at;
            int start = at;
            LineFault fault = TimestampParser.Parse(text, ref at, out long timestamp);
            Timestamp = timestamp;
            if (fault == LineFault.None && (uint)at < (uint)text.Length
                && text[at] is not ((byte)'\n' or (byte)' ' or (byte)'\r') && !ByteOrderMark.IsAt(text, at))
            {
                fault = LineFault.BadTimestamp;
            }

            if (fault != LineFault.None)
            {
                HasTimestamp = at > start;
                return (HasTimestamp ? null : EndAtBom(text, at)) ?? Reject(text, isFinal, fault, start);
            }

            at = LineScanner.SkipSpaces(text, at);
        }

        if ((uint)at < (uint)text.Length && text[at] == '\n')
        {
            (Consumed, Note) = (at + 1, default);
            return LineStatus.Point;
        }

        LineNote note = default;
        at += ReadsNotes && HasTimestamp ? LineNote.Read(text[at..], out note) : 0;
        Note = note;
        LineStatus? end = BlankText.TakeLineEnd(text, isFinal, ref at);
        Consumed = at;
        return end switch
        {
            null => EndAtBom(text, at) ?? Reject(text, isFinal, LineFault.JunkAfterTimestamp, at),
            LineStatus.Incomplete => LineStatus.Incomplete,
            _ => LineStatus.Point,
        };
    }

    // In files concatenated without a line feed, the second file's BOM ends the line.
    private LineStatus? EndAtBom(ReadOnlySpan<byte> text, int at)
    {
        if (!ByteOrderMark.IsAt(text, at))
        {
            return null;
        }

        (Consumed, Note) = (at, default);
        return LineStatus.PointBeforeMark;
    }

    // A fault in an incomplete line may be spurious, so wait for more text.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private LineStatus Reject(ReadOnlySpan<byte> text, bool isFinal, LineFault fault, int at)
    {
        int length = text[_partStart..].IndexOf((byte)'\n');
        if (length < 0 && !isFinal)
        {
            return LineStatus.Incomplete;
        }

        Consumed = length < 0 ? text.Length : _partStart + length + 1;
        if (DefinitionStatement.IsAt(text, Prefix.Start))
        {
            return LineStatus.Blank;
        }

        Fault = fault;
        FaultAt = fault == LineFault.InvalidUtf8 ? at + InvalidUtf8.IndexIn(text[at..]) : at;
        return LineStatus.Refused;
    }
}
