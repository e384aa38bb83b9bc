using System.Text;
using Tsdb.Model.Matching;
using Tsdb.Query.Functions.Relabeling;
using Tsdb.Sql.Expressions;
using Tsdb.Sql.Types;
using Tsdb.Tables.Values;

namespace Tsdb.Sql.Functions;

/// <summary><c>LIKE</c> and regular expressions.</summary>
internal static class Patterns
{
    private const int MaxPatternLength = 1 << 18; // a computed pattern is not bounded by the length of the query
    private const long MaxSearchWork = 10_000_000; // a fraction of a second, for which a search cannot be canceled

    public static readonly ScalarFunction[] All =
    [
        new("regexp_like", 2, 3, call => Search(call, call.TextAt(2))),
        new("regexp_replace", 3, 4, Replace),
    ];

    public static Expr Search(Invocation call, string flags) => Match(call, pattern => UnanchoredRegex.Compile(WithFlags(pattern, flags)));

    public static Expr Like(Invocation call, string flags)
    {
        string escape = call.Count > 2 ? call.TextAt(2) : @"\";
        return escape.Length == 1
            ? Match(call, pattern => RegexPattern.Parse(WithFlags(TranslateLike(pattern, escape[0]), flags)))
            : throw new StatementException("ESCAPE takes one character");
    }

    private static Expr Match(Invocation call, Func<string, RegexPattern> parse)
    {
        if (call.Arguments.FirstOrDefault(argument => argument.Type.Kind is not (SqlKind.Text or SqlKind.Null)) is { } other)
        {
            throw new StatementException($"{call.Name} needs strings, not {other.Type}: add a cast");
        }

        if (call[1] is Constant { Value.IsNull: false })
        {
            return new Matches(call.As(0, SqlType.Text), Compile(call.TextAt(1), parse).Text);
        }

        byte[] text = [];
        RegexPattern pattern = Compile("", parse);
        return call.Apply(SqlType.Boolean, Kernels.OfRows(SqlType.Boolean, row =>
        {
            if (!row.Text(1).SequenceEqual(text))
            {
                RequireShort(row.Text(1).Length);
                text = row.Text(1).ToArray();
                pattern = Compile(Encoding.UTF8.GetString(text), parse);
            }

            return pattern.IsMatchCancelable(row.Text(0), row.Stop) ? 1 : 0;
        }), SqlType.Text);
    }

    private static void RequireShort(int length)
    {
        if (length > MaxPatternLength)
        {
            throw new StatementException($"a pattern is longer than the limit of {MaxPatternLength}");
        }
    }

    private static T Compile<T>(string pattern, Func<string, T> parse)
    {
        try
        {
            RequireShort(pattern.Length);
            return parse(pattern);
        }
        catch (ArgumentException error)
        {
            throw new StatementException(error.Message);
        }
    }

    private static string WithFlags(string pattern, string flags) => flags switch
    {
        "" => pattern,
        _ when flags.All(flag => flag is 'i' or 'm' or 's' or 'U') => $"(?{flags}){pattern}",
        _ => throw new StatementException($"the regular expression flags '{flags}' are not supported"),
    };

    private static string TranslateLike(string pattern, char escape)
    {
        var regex = new StringBuilder();
        for (int i = 0; i < pattern.Length; i++)
        {
            bool isEscaped = pattern[i] == escape && i + 1 < pattern.Length;
            char c = pattern[isEscaped ? ++i : i];
            regex.Append(c switch
            {
                '%' when !isEscaped => ".*",
                '_' when !isEscaped => ".",
                _ => @"\.+*?()|[]{}^$".Contains(c, StringComparison.Ordinal) ? $@"\{c}" : $"{c}",
            });
        }

        return regex.ToString();
    }

    private static Call Replace(Invocation call)
    {
        string flags = call.TextAt(3).Replace("g", "", StringComparison.Ordinal);
        bool isGlobal = flags != call.TextAt(3);
        CapturingPattern pattern = Compile(WithFlags(call.TextAt(1), flags), CapturingPattern.ParseForSearch);
        GroupTemplate template = Compile(call.TextAt(2), text => new GroupTemplate(
            Enumerable.Range(0, 10).Aggregate(text, (done, group) => done.Replace($@"\{group}", $"${{{group}}}", StringComparison.Ordinal)), pattern));
        var groups = new (int Start, int End)[pattern.GroupCount + 1];
        return call.Apply(SqlType.Text, Kernels.OfText(row =>
        {
            ReadOnlySpan<byte> text = row.Text(0);
            int copied = 0;
            for (int from = 0; from <= text.Length && (isGlobal || from == 0) && Find(text, from); from = Math.Max(copied, groups[0].Start + 1))
            {
                if (from == 0 || groups[0].End > copied) // not an empty match directly after another
                {
                    template.Fill(text, groups, row.Append(text[copied..groups[0].Start]));
                    copied = groups[0].End;
                }
            }

            return row.Append(text[copied..]).Written;
        }), SqlType.Text);

        bool Find(ReadOnlySpan<byte> text, int from)
        {
            bool isFound = pattern.TryFind(text, from, groups, MaxSearchWork, out long work);
            return work <= MaxSearchWork ? isFound : throw new StatementException("the string and the pattern of regexp_replace are too long");
        }
    }
}
