namespace Tsdb.Ingest.LineProtocol;

/// <summary>Finds the end of one line, valid or not, in text that may arrive in pieces: the first line feed outside a string.</summary>
/// <remarks>
/// A quote that is never closed starts no string, so its line ends at the next line feed. The text after that line feed therefore stays unconsumed until the
/// quote is closed or proves to be stray. Beyond <see cref="MaxLookaheadBytes"/> it counts as a string, since the text of a string must never become data.
/// </remarks>
internal struct LineEnd
{
    /// <summary>The most text that is held back to tell a stray quote from a long string.</summary>
    public const int MaxLookaheadBytes = 16 << 20;

    private State _state;
    private byte _previous; // 0 after an escaped backslash
    private bool _isMultiline; // the open string has a line feed
    private bool _hasInnerString;
    private int? _heldBytes; // scanned after that line feed; null unless the line may still end there

    private enum State : byte
    {
        Start,
        Comment,
        Measurement,
        TagKey,
        TagValue,
        Fields,
        ValueStart,
        String,
        AfterString,
        Tail, // a timestamp, or the text after an unescaped quote in a string
        AfterEqualsQuote, // =" on a later line of a string: its end, or the start of an inner string
        InnerString, // unescaped text of the open string, or a field of another line if that string is never closed
        Ended,
        Stray,
    }

    /// <summary>Returns the length of the first line, including its line feed; -1 if more text is needed.</summary>
    /// <param name="text">The text, starting at a line.</param>
    /// <param name="isFinal">True when no text follows.</param>
    public static int Find(ReadOnlySpan<byte> text, bool isFinal)
    {
        int first = text.IndexOfAny((byte)'\n', (byte)'"');
        if (first < 0 || text[first] == '\n')
        {
            return first >= 0 ? first + 1 : isFinal ? text.Length : -1;
        }

        int start = ByteOrderMark.IsAt(text, 0) ? ByteOrderMark.Length : 0;
        return default(LineEnd).TrySkip(text[start..], isFinal, out int length) ? start + length : -1;
    }

    /// <summary>Continues the scan, and returns true if the line has ended.</summary>
    /// <param name="text">The text that earlier calls have not consumed, and any that follows it.</param>
    /// <param name="isFinal">True when no text follows.</param>
    /// <param name="consumed">The number of bytes that certainly belong to the line.</param>
    public bool TrySkip(ReadOnlySpan<byte> text, bool isFinal, out int consumed)
    {
        int at = _heldBytes ?? 0;
        while (at < text.Length && _state is not (State.Ended or State.Stray))
        {
            int length = CountPlain(text[at..]);
            if (_heldBytes + Math.Max(1, length) > MaxLookaheadBytes)
            {
                (_state, _heldBytes) = _hasInnerString ? (State.Stray, _heldBytes) : (_state, null);
            }
            else if (length > 0)
            {
                (at, _heldBytes, _previous) = (at + length, _heldBytes + length, text[at + length - 1]);
            }
            else
            {
                _heldBytes++;
                Take(text[at++]);
            }
        }

        consumed = isFinal && _state == State.AfterEqualsQuote ? at : at - (_heldBytes ?? 0);
        return isFinal || _state is State.Ended or State.Stray;
    }

    // The number of leading bytes that cannot change the state.
    private readonly int CountPlain(ReadOnlySpan<byte> text) => (int)Math.Min((uint)text.Length, (uint)(_state switch
    {
        State.Start or State.ValueStart or State.AfterString or State.AfterEqualsQuote => 0,
        State.Measurement or State.TagKey or State.TagValue or State.Fields => text.IndexOfAny(" ,=\n"u8),
        State.String when _isMultiline => text.IndexOfAny("\"\\"u8),
        _ => text.IndexOfAny("\"\\\n"u8),
    }));

    private void Take(byte next)
    {
        bool isEscaped = _previous == '\\';
        _state = Next(next, isEscaped);
        _previous = isEscaped && next == '\\' ? default : next;
        _hasInnerString |= _state == State.InnerString;
        if (_state is State.AfterString or State.Fields or State.Tail or State.Ended)
        {
            (_isMultiline, _hasInnerString, _heldBytes) = (false, false, null);
        }
        else if (next == '\n' && !_isMultiline)
        {
            (_isMultiline, _heldBytes) = (true, 0);
        }
    }

    private readonly State Next(byte next, bool isEscaped) => (_state, (char)next) switch
    {
        (State.String, '\n') => State.String,
        (State.InnerString, '\n') => State.Stray,
        (_, '\n') => State.Ended,
        _ when isEscaped => _state,
        (State.Start, ' ' or '\t') => State.Start,
        (State.Start, '#') => State.Comment,
        (State.Start, _) => State.Measurement,
        (State.Measurement or State.TagKey or State.TagValue, ' ') => State.Fields,
        (State.Measurement or State.TagValue, ',') => State.TagKey,
        (State.TagKey, '=') => State.TagValue,
        (State.TagValue or State.Fields or State.ValueStart, '=') => State.ValueStart, // in a tag if its final backslash has escaped the space
        (State.ValueStart or State.AfterString or State.Tail, '"') => State.String,
        (State.ValueStart, ' ' or '\t') => State.ValueStart,
        (State.ValueStart, _) or (State.AfterString or State.AfterEqualsQuote, ',') => State.Fields,
        (State.AfterString, _) or (State.AfterEqualsQuote, ' ' or '\r') => State.Tail,
        (State.String, '"') => _heldBytes is not null && _previous == '=' ? State.AfterEqualsQuote : State.AfterString,
        (State.AfterEqualsQuote or State.InnerString, '"') => _previous == '=' ? State.Stray : State.String,
        (State.AfterEqualsQuote, _) => State.InnerString,
        _ => _state,
    };
}
