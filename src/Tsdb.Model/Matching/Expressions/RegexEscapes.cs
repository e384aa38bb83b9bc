using System.Globalization;
using System.Text;

namespace Tsdb.Model.Matching.Expressions;

/// <summary>Parses escape sequences, inside and outside character classes.</summary>
internal static class RegexEscapes
{
    /// <summary>Parses a class escape after the backslash: <c>d s w D S W pN PN p{Name}</c>. Returns null for any other escape.</summary>
    public static RuneSet? TryReadClass(RegexReader reader, RegexFlags flags)
    {
        int start = reader.Position;
        int letter = reader.Peek();
        RuneSet? set = RuneClasses.Perl(letter);
        if (set is not null)
        {
            reader.Read();
        }
        else if (letter is 'p' or 'P')
        {
            reader.Read();
            set = ReadUnicodeClass(reader, start, negated: letter == 'P');
        }

        return set is not null && flags.HasFlag(RegexFlags.FoldCase) ? set.FoldCase() : set;
    }

    /// <summary>Parses a character escape after the backslash: punctuation, control escapes such as <c>\n</c>, and octal or hexadecimal codes.</summary>
    public static int ReadCharacter(RegexReader reader)
    {
        int start = reader.Position - 1; // of the backslash
        int c = reader.Read();
        switch (c)
        {
            case RegexReader.End:
                reader.Fail(start, "trailing backslash at end of expression");
                break;
            case >= '1' and <= '7' when reader.Peek() is < '0' or > '7':
                reader.Fail(start, "backreferences are not supported because they cannot be matched in linear time");
                break;
            case >= '0' and <= '7':
                return ReadOctal(reader, c);
            case 'x':
                return ReadHexadecimal(reader, start);
        }

        int plain = c switch { 'a' => '\a', 'f' => '\f', 'n' => '\n', 'r' => '\r', 't' => '\t', 'v' => '\v', _ => RegexReader.End };
        if (plain != RegexReader.End)
        {
            return plain;
        }

        if (c >= 0x80 || char.IsAsciiLetterOrDigit((char)c))
        {
            reader.Fail(start, $"invalid escape sequence \\{new Rune(c)}");
        }

        return c;
    }

    private static int ReadOctal(RegexReader reader, int firstDigit)
    {
        int value = firstDigit - '0';
        for (int digits = 1; digits < 3 && reader.Peek() is >= '0' and <= '7'; digits++)
        {
            value = (value * 8) + reader.Read() - '0';
        }

        return value;
    }

    private static int ReadHexadecimal(RegexReader reader, int start)
    {
        string? digits = reader.TryRead("{") ? reader.ReadUntil("}") : TakeTwo(reader);
        bool isNumber = int.TryParse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out int value);
        if (!isNumber || digits!.Length > 8 || value is < 0 or > RuneRange.MaxRune || value is >= 0xD800 and <= 0xDFFF)
        {
            reader.Fail(start, "\\x must be followed by two hexadecimal digits or a code point in braces");
        }

        return value;
    }

    private static string TakeTwo(RegexReader reader)
    {
        string two = reader.Rest[..Math.Min(2, reader.Rest.Length)].ToString();
        reader.Position += two.Length;
        return two;
    }

    private static RuneSet ReadUnicodeClass(RegexReader reader, int start, bool negated)
    {
        int c = reader.Read();
        string? name = c == '{' ? reader.ReadUntil("}") : c == RegexReader.End ? null : new Rune(c).ToString();
        if (string.IsNullOrEmpty(name))
        {
            reader.Fail(start - 1, "\\p must be followed by a letter or a name in braces");
        }

        if (name[0] == '^')
        {
            negated = !negated;
            name = name[1..];
        }

        RuneSet? set = RuneClasses.OfUnicodeName(name);
        if (set is null)
        {
            reader.Fail(start - 1, $"unknown Unicode category \"{name}\" (categories such as L, Lu and Nd are supported; scripts such as Greek are not)");
        }

        return negated ? set.Negate() : set;
    }
}
