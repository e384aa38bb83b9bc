using System.Text;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary>Functions of strings. Positions and lengths count code points, from 1.</summary>
internal static class TextFunctions
{
    public static readonly ScalarFunction[] All =
    [
        Measure("length char_length character_length", 1, SqlType.Int64, row => Length(row.Text(0))),
        Measure("octet_length", 1, SqlType.Int64, row => row.Text(0).Length),
        Measure("ascii", 1, SqlType.Int64, row => row.Text(0).IsEmpty ? 0 : First(row.Text(0)).Value),
        Measure("strpos position instr", 2, SqlType.Int64, row =>
            row.IndexOf(row.Text(0), row.Text(1)) is >= 0 and int at ? Length(row.Text(0)[..at]) + 1 : 0),
        Measure("starts_with", 2, SqlType.Boolean, row => row.Text(0).StartsWith(row.Text(1)) ? 1 : 0),
        Measure("ends_with", 2, SqlType.Boolean, row => row.Text(0).EndsWith(row.Text(1)) ? 1 : 0),
        Measure("contains", 2, SqlType.Boolean, row => row.IndexOf(row.Text(0), row.Text(1)) >= 0 ? 1 : 0),
        Of("upper", 1, [SqlType.Text], row => ChangeCase(row, _ => true)),
        Of("lower", 1, [SqlType.Text], row => ChangeCase(row, _ => false)),
        Of("initcap", 1, [SqlType.Text], row => ChangeCase(row, previous => !Rune.IsLetterOrDigit(previous))),
        Of("reverse", 1, [SqlType.Text], Reverse),
        Of("trim btrim", 1, [SqlType.Text, SqlType.Text], row => TrimEnd(TrimStart(row.Text(0), row), row)),
        Of("ltrim", 1, [SqlType.Text, SqlType.Text], row => TrimStart(row.Text(0), row)),
        Of("rtrim", 1, [SqlType.Text, SqlType.Text], row => TrimEnd(row.Text(0), row)),
        Of("left", 2, [SqlType.Text, SqlType.Int64], row => Take(row.Text(0), row[1] < 0 ? Length(row.Text(0)) + row[1] : row[1])),
        Of("right", 2, [SqlType.Text, SqlType.Int64], row => Skip(row.Text(0), row[1] < 0 ? checked(-row[1]) : Length(row.Text(0)) - row[1])),
        Of("substr substring", 2, [SqlType.Text, SqlType.Int64, SqlType.Int64], Substring),
        Of("lpad", 2, [SqlType.Text, SqlType.Int64, SqlType.Text], row => Pad(row).Append(Take(row.Text(0), row[1])).Written),
        Of("rpad", 2, [SqlType.Text, SqlType.Int64, SqlType.Text], row => Pad(row.Append(Take(row.Text(0), row[1]))).Written),
        Of("repeat", 2, [SqlType.Text, SqlType.Int64], row => row.Append(row.Text(0), row[1]).Written),
        Of("replace", 3, [SqlType.Text, SqlType.Text, SqlType.Text], Replace),
        Of("split_part", 3, [SqlType.Text, SqlType.Text, SqlType.Int64], SplitPart),
        new("concat", 1, int.MaxValue, call => Concatenate(call) with { IsStrict = false }),
        new("concat_ws", 2, int.MaxValue, call => new Case(
            [new IsNull(call[0])],
            [Constant.Null(SqlType.Text), call.Apply(SqlType.Text, Kernels.OfText(JoinWithSeparator), SqlType.Text) with { IsStrict = false }])),
    ];

    public static Call Concatenate(Invocation call) => call.Apply(SqlType.Text, Kernels.OfText(row => Join(row, [], 0)), SqlType.Text);

    private static ScalarFunction Of(string names, int required, SqlType[] parameters, Func<ArgumentRow, ReadOnlySpan<byte>> function) =>
        new(names, required, parameters.Length, call => call.Apply(SqlType.Text, Kernels.OfText(function), parameters));

    private static ScalarFunction Measure(string names, int count, SqlType result, Func<ArgumentRow, long> function) =>
        new(names, count, count, call => call.Apply(result, Kernels.OfRows(result, function), SqlType.Text));

    private static bool StartsCharacter(byte unit) => (unit & 0xC0) != 0x80;

    private static int Length(ReadOnlySpan<byte> text)
    {
        int length = 0;
        foreach (byte unit in text)
        {
            length += StartsCharacter(unit) ? 1 : 0;
        }

        return length;
    }

    private static ReadOnlySpan<byte> Take(ReadOnlySpan<byte> text, long count)
    {
        int end = 0;
        while (end < text.Length && (!StartsCharacter(text[end]) || count-- > 0))
        {
            end++;
        }

        return text[..end];
    }

    private static ReadOnlySpan<byte> Skip(ReadOnlySpan<byte> text, long count) => text[Take(text, count).Length..];

    private static Rune First(ReadOnlySpan<byte> text)
    {
        Rune.DecodeFromUtf8(text, out Rune first, out _);
        return first;
    }

    private static ReadOnlySpan<byte> Last(ReadOnlySpan<byte> text)
    {
        Rune.DecodeLastFromUtf8(text, out _, out int length);
        return text[^length..];
    }

    private static ReadOnlySpan<byte> OrSpace(ArgumentRow row, int argument) => row.Has(argument) ? row.Text(argument) : " "u8;

    private static ReadOnlySpan<byte> TrimStart(ReadOnlySpan<byte> text, ArgumentRow row)
    {
        while (!text.IsEmpty && row.IndexOf(OrSpace(row, 1), Take(text, 1)) >= 0)
        {
            text = Skip(text, 1);
        }

        return text;
    }

    private static ReadOnlySpan<byte> TrimEnd(ReadOnlySpan<byte> text, ArgumentRow row)
    {
        while (!text.IsEmpty && row.IndexOf(OrSpace(row, 1), Last(text)) >= 0)
        {
            text = text[..^Last(text).Length];
        }

        return text;
    }

    private static ReadOnlySpan<byte> ChangeCase(ArgumentRow row, Func<Rune, bool> isUpperAfter)
    {
        Rune letter = default;
        for (ReadOnlySpan<byte> text = row.Text(0); !text.IsEmpty; text = Skip(text, 1))
        {
            bool isUpper = isUpperAfter(letter);
            letter = isUpper ? Rune.ToUpperInvariant(First(text)) : Rune.ToLowerInvariant(First(text));
            if (isUpper && letter.Value == 'ß')
            {
                row.Append("SS"u8);
            }
            else
            {
                letter.EncodeToUtf8(row.Extend(letter.Utf8SequenceLength));
            }
        }

        return row.Written;
    }

    private static ReadOnlySpan<byte> Reverse(ArgumentRow row)
    {
        for (ReadOnlySpan<byte> text = row.Text(0); !text.IsEmpty; text = text[..^Last(text).Length])
        {
            row.Append(Last(text));
        }

        return row.Written;
    }

    private static ReadOnlySpan<byte> Substring(ArgumentRow row)
    {
        long length = row.Has(2) ? row[2] : long.MaxValue;
        long skipped = checked(row[1] - 1);
        return length < 0 ? throw new StatementException("the length of substr is negative") : Take(Skip(row.Text(0), skipped), length + Math.Min(0, skipped));
    }

    private static ArgumentRow Pad(ArgumentRow row)
    {
        ReadOnlySpan<byte> fill = OrSpace(row, 2);
        long missing = Math.Max(0, row[1]) - Length(row.Text(0));
        int length = Math.Max(1, Length(fill));
        return row.Append(fill, missing / length).Append(Take(fill, missing % length));
    }

    private static ReadOnlySpan<byte> Replace(ArgumentRow row)
    {
        ReadOnlySpan<byte> text = row.Text(0);
        ReadOnlySpan<byte> old = row.Text(1);
        row.Append(old.IsEmpty ? row.Text(2) : []); // the empty string occurs around each character
        while (!text.IsEmpty && (old.IsEmpty ? Take(text, 1).Length : row.IndexOf(text, old)) is >= 0 and int at)
        {
            row.Append(text[..at]).Append(row.Text(2));
            text = text[(at + old.Length)..];
        }

        return row.Append(text).Written;
    }

    private static ReadOnlySpan<byte> SplitPart(ArgumentRow row)
    {
        ReadOnlySpan<byte> text = row.Text(0);
        ReadOnlySpan<byte> separator = row.Text(1);
        long number = row[2] != 0 ? row[2] : throw new StatementException("the position of split_part must not be zero");
        if (number < 0)
        {
            number += 2;
            for (ReadOnlySpan<byte> rest = text; Find(rest) is >= 0 and int at; rest = rest[(at + separator.Length)..])
            {
                number++;
            }
        }

        for (; number > 1 && Find(text) is >= 0 and int at; number--)
        {
            text = text[(at + separator.Length)..];
        }

        return number == 1 ? text[..(Find(text) is >= 0 and int end ? end : text.Length)] : [];

        int Find(ReadOnlySpan<byte> within) => row.Text(1).IsEmpty ? -1 : row.IndexOf(within, row.Text(1));
    }

    // Constants are folded even in the branch that a null separator does not take.
    private static ReadOnlySpan<byte> JoinWithSeparator(ArgumentRow row) => row.Has(0) ? Join(row, row.Text(0), 1) : [];

    private static ReadOnlySpan<byte> Join(ArgumentRow row, ReadOnlySpan<byte> separator, int first)
    {
        ReadOnlySpan<byte> before = [];
        for (int i = first; i < row.Count; i++)
        {
            if (row.Has(i))
            {
                row.Append(before).Append(row.Text(i));
                before = separator;
            }
        }

        return row.Written;
    }
}
