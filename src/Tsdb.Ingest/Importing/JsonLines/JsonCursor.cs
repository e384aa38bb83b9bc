using System.Buffers;

namespace Tsdb.Ingest.Importing.JsonLines;

/// <summary>Walks over a JSON text token by token. Each method passes over the space before what it takes, and takes nothing when it returns false.</summary>
internal ref struct JsonCursor(ReadOnlySpan<byte> text)
{
    private static readonly SearchValues<byte> AfterScalar = SearchValues.Create(",]} \t:\""u8);

    /// <summary>The whole text.</summary>
    public readonly ReadOnlySpan<byte> Text = text;

    /// <summary>Where the next token, or the space before it, begins.</summary>
    public int At;

    /// <summary>Takes a character such as a brace or a comma.</summary>
    public bool TryTake(byte character)
    {
        SkipSpace();
        if (At < Text.Length && Text[At] == character)
        {
            At++;
            return true;
        }

        return false;
    }

    /// <summary>Takes a string.</summary>
    /// <param name="raw">What stands between its quotes, escapes as they are.</param>
    public bool TryTakeString(out ReadOnlySpan<byte> raw)
    {
        raw = [];
        int before = At;
        if (!TryTake((byte)'"'))
        {
            return false;
        }

        int start = At;
        while (Text[At..].IndexOfAny((byte)'"', (byte)'\\') is var length and >= 0)
        {
            At += length;
            if (Text[At] == '"')
            {
                raw = Text[start..At];
                At++;
                return true;
            }

            At = Math.Min(At + 2, Text.Length);
        }

        At = before;
        return false;
    }

    /// <summary>Takes the opening bracket of an array, and the closing one if it is empty.</summary>
    public bool TryBeginArray(out bool isEmpty)
    {
        bool isArray = TryTake((byte)'[');
        isEmpty = isArray && TryTake((byte)']');
        return isArray;
    }

    /// <summary>Takes a value of any kind as text, checked as <see cref="TrySkipValue"/> does.</summary>
    public bool TryTakeValue(out ReadOnlySpan<byte> value)
    {
        SkipSpace();
        int start = At;
        bool isValue = TrySkipValue();
        value = Text[start..At];
        return isValue;
    }

    /// <summary>Passes over a value of any kind; what is in it is not checked but for its brackets and strings.</summary>
    public bool TrySkipValue()
    {
        int depth = 0;
        do
        {
            SkipSpace();
            if (At == Text.Length)
            {
                return false;
            }

            byte first = Text[At];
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
                At++;
            }
            else if (first is (byte)'}' or (byte)']' or (byte)',' or (byte)':')
            {
                if (depth == 0)
                {
                    return false;
                }

                depth -= first is (byte)'}' or (byte)']' ? 1 : 0;
                At++;
            }
            else
            {
                int length = Text[At..].IndexOfAny(AfterScalar);
                At = length < 0 ? Text.Length : At + length;
            }
        }
        while (depth > 0);

        return true;
    }

    /// <summary>Passes over space.</summary>
    public void SkipSpace()
    {
        while (At < Text.Length && Text[At] <= ' ')
        {
            At++;
        }
    }
}
