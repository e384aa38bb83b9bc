using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Tsdb.Model.Matching.Expressions;

/// <summary>Reads a regular expression by code point and reports errors with their position. Not thread-safe.</summary>
internal sealed class RegexReader(string text)
{
    /// <summary>The value that <see cref="Peek"/> returns at the end of the text.</summary>
    public const int End = -1;

    private const int MaxClassLength = 64 << 10; // of all classes together: unlike a literal, a class can take far more memory than its text
    private const int MaxQuotedLength = 1000;

    private int _end = text.Length;
    private int _classLength;

    /// <summary>The offset of the next code point, in UTF-16 code units.</summary>
    public int Position { get; set; }

    /// <summary>The unread text.</summary>
    public ReadOnlySpan<char> Rest => text.AsSpan(Position, Math.Max(0, _end - Position));

    /// <summary>The next code point, or <see cref="End"/>.</summary>
    public int Peek() => Position >= _end ? End : RuneAt(Position).Value;

    /// <summary>Reads the next code point, or <see cref="End"/>.</summary>
    public int Read()
    {
        if (Position >= _end)
        {
            return End;
        }

        Rune rune = RuneAt(Position);
        Position += rune.Utf16SequenceLength;
        return rune.Value;
    }

    /// <summary>Consumes the given text if it is next in the input.</summary>
    public bool TryRead(string expected)
    {
        bool isNext = Rest.StartsWith(expected, StringComparison.Ordinal);
        Position += isNext ? expected.Length : 0;
        return isNext;
    }

    /// <summary>Reads up to a terminator and consumes it. Returns null if the terminator is missing.</summary>
    public string? ReadUntil(string ending)
    {
        int length = Rest.IndexOf(ending, StringComparison.Ordinal);
        if (length < 0)
        {
            return null;
        }

        string read = Rest[..length].ToString();
        Position += length + ending.Length;
        return read;
    }

    /// <summary>Runs a parser of character classes, for which the text ends at the limit of their length.</summary>
    public RuneSet? ReadClass(Func<RegexReader, RegexFlags, RuneSet?> parser, RegexFlags flags)
    {
        int start = Position;
        _end = Math.Min(text.Length, start + MaxClassLength - _classLength);
        RuneSet? set = parser(this, flags);
        FailAtClassLimit();
        (_end, _classLength) = (text.Length, _classLength + Position - start);
        return set;
    }

    /// <summary>Throws a syntax error at a position.</summary>
    [DoesNotReturn]
    public void Fail(int position, string what)
    {
        FailAtClassLimit();
        string quoted = text.Length <= MaxQuotedLength ? $"\"{text}\"" : $"of {text.Length} characters";
        throw new ArgumentException($"The regular expression {quoted} is invalid at character {position + 1}: {what}.");
    }

    private void FailAtClassLimit()
    {
        if (Position >= _end && _end < text.Length)
        {
            throw new ArgumentException($"The regular expression is too large: its character classes reach the limit of {MaxClassLength} characters.");
        }
    }

    private Rune RuneAt(int position)
    {
        if (Rune.DecodeFromUtf16(text.AsSpan(position), out Rune rune, out _) != System.Buffers.OperationStatus.Done)
        {
            Fail(position, "unpaired surrogate");
        }

        return rune;
    }
}
