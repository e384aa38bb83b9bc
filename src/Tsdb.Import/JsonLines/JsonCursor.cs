using System.Buffers;

namespace Tsdb.Import.JsonLines;

/// <summary>A JSON tokenizer. Each method skips leading whitespace, and consumes no token if it returns false.</summary>
internal ref struct JsonCursor(ReadOnlySpan<byte> text)
{
    private static readonly SearchValues<byte> AfterScalar = SearchValues.Create(",]} \t:\""u8);

    /// <summary>The whole text.</summary>
    public readonly ReadOnlySpan<byte> Text = text;

    /// <summary>The offset of the next token or its leading whitespace.</summary>
    public int Position;

    /// <summary>Consumes a character such as a brace or a comma.</summary>
    public bool TryTake(byte character)
    {
        SkipSpace();
        if (Position < Text.Length && Text[Position] == character)
        {
            Position++;
            return true;
        }

        return false;
    }

    /// <summary>Consumes a string.</summary>
    /// <param name="raw">The text between the quotes, still escaped.</param>
    public bool TryTakeString(out ReadOnlySpan<byte> raw)
    {
        raw = [];
        int before = Position;
        if (!TryTake((byte)'"'))
        {
            return false;
        }

        int start = Position;
        while (Text[Position..].IndexOfAny((byte)'"', (byte)'\\') is var length and >= 0)
        {
            Position += length;
            if (Text[Position] == '"')
            {
                raw = Text[start..Position];
                Position++;
                return true;
            }

            Position = Math.Min(Position + 2, Text.Length);
        }

        Position = before;
        return false;
    }

    /// <summary>Consumes the opening bracket of an array, and the closing bracket if the array is empty.</summary>
    public bool TryBeginArray(out bool isEmpty)
    {
        bool isArray = TryTake((byte)'[');
        isEmpty = isArray && TryTake((byte)']');
        return isArray;
    }

    /// <summary>Consumes any value and returns its text, validated as by <see cref="TrySkipValue"/>.</summary>
    public bool TryTakeValue(out ReadOnlySpan<byte> value)
    {
        SkipSpace();
        int start = Position;
        bool isValue = TrySkipValue();
        value = Text[start..Position];
        return isValue;
    }

    /// <summary>Skips any value, validating only its brackets and strings.</summary>
    public bool TrySkipValue()
    {
        int depth = 0;
        do
        {
            SkipSpace();
            if (Position == Text.Length)
            {
                return false;
            }

            byte first = Text[Position];
            if (first == '"')
            {
                if (!TryTakeString(out _))
                {
                    return false;
                }
            }
            else if (first is (byte)'{' or (byte)'[')
            {
                depth++;
                Position++;
            }
            else if (first is (byte)'}' or (byte)']' or (byte)',' or (byte)':')
            {
                if (depth == 0)
                {
                    return false;
                }

                depth -= first is (byte)'}' or (byte)']' ? 1 : 0;
                Position++;
            }
            else
            {
                int length = Text[Position..].IndexOfAny(AfterScalar);
                Position = length < 0 ? Text.Length : Position + length;
            }
        }
        while (depth > 0);

        return true;
    }

    public void SkipSpace()
    {
        while (Position < Text.Length && Text[Position] <= ' ')
        {
            Position++;
        }
    }
}
