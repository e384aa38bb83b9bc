using System.Collections;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Operations;

/// <summary>Converts .NET values to those of the placeholders of InfluxQL and SQL.</summary>
internal static class ParameterValues
{
    private const long MaxTicks = long.MaxValue / TimeSpan.NanosecondsPerTick;

    private static readonly UTF8Encoding StrictUtf8 = new(encoderShouldEmitUTF8Identifier: false, throwOnInvalidBytes: true);

    /// <exception cref="ArgumentException">A value has no counterpart; the message names it.</exception>
    public static Dictionary<string, BoundValue>? Bind(IReadOnlyDictionary<string, object>? parameters)
    {
        if (parameters is null)
        {
            return null;
        }

        Dictionary<string, BoundValue> bound = [];
        foreach ((string name, object value) in parameters)
        {
            bound[name] = Bind(value, $"${name}");
            if (value is float single)
            {
                bound.TryAdd(BoundScalar.WidenedName(name), new BoundScalar(FieldValue.From((double)single)));
            }
        }

        return bound;
    }

    /// <summary>Checks the text of an SQL query, and converts its parameters. Unlike those of InfluxQL, they may be null.</summary>
    /// <exception cref="ArgumentException">A value has no counterpart, or a string has an unpaired surrogate.</exception>
    public static Dictionary<string, BoundValue> BindSql(string query, IReadOnlyDictionary<string, object>? parameters)
    {
        ArgumentNullException.ThrowIfNull(query);
        CheckText(query, "the query");
        Dictionary<string, BoundValue> bound = [];
        foreach ((string name, object? value) in parameters ?? Enumerable.Empty<KeyValuePair<string, object>>())
        {
            object?[]? items = ItemsOf(value)?.ToArray(); // a sequence may allow only one pass
            bound[name] = SqlValueOf(items ?? value, $"${name}");
            if (Array.Exists(items ?? [value], item => item is DateTimeOffset or DateTime))
            {
                bound.TryAdd(BoundScalar.TimeMarkerName(name), new BoundScalar(FieldValue.From(true)));
            }
        }

        return bound;
    }

    /// <summary>Returns the items of a list; null for a single value.</summary>
    public static IEnumerable<object?>? ItemsOf(object? value) => value is IEnumerable items and not (string or byte[]) ? items.Cast<object?>() : null;

    private static BoundValue Bind(object? value, string name) => value switch
    {
        TimeSpan { Ticks: < -MaxTicks or > MaxTicks } => throw new ArgumentException($"The duration {name} is longer than 292 years."),
        TimeSpan duration => BoundDuration.Of(duration.Ticks * TimeSpan.NanosecondsPerTick),
        Regex regex => new BoundRegex(PatternOf(regex, name)),
        _ when ItemsOf(value) is { } items => new BoundList([.. items.SelectMany(StoredForms).Select(item => ScalarOf(item, name))]),
        _ => new BoundScalar(ScalarOf(value, name)),
    };

    private static BoundValue SqlValueOf(object? value, string name) => value switch
    {
        TimeSpan => Bind(value, name),
        Regex regex => SqlValueOf(PatternOf(regex, name), name),
        _ when ItemsOf(value) is { } items => new BoundList([.. items.Select(item => SqlScalarOf(item, name))]),
        _ => new BoundScalar(SqlScalarOf(value, name)),
    };

    private static FieldValue SqlScalarOf(object? value, string name)
    {
        FieldValue scalar = value is null or DBNull ? default : ScalarOf(value, name);
        if (scalar.Type == FieldType.Text)
        {
            CheckText(scalar.AsString(), name);
        }

        return scalar;
    }

    // The library would replace the character, and a client could not send it.
    private static void CheckText(string text, string name)
    {
        try
        {
            _ = StrictUtf8.GetByteCount(text);
        }
        catch (EncoderFallbackException error)
        {
            throw new ArgumentException($"The text of {name} has an unpaired surrogate.", error);
        }
    }

    private static object?[] StoredForms(object? item) => item is float single ? [single, (double)single] : [item];

    // Unlike a stored value, a number may be rounded, and an integer is signed if it can be, as LIMIT requires.
    private static FieldValue ScalarOf(object? value, string name) => value switch
    {
        null => throw new ArgumentException($"The parameter {name} is or contains null. An absent tag equals the empty string."),
        string text => FieldValue.From(text),
        DateTimeOffset time => FieldValue.From(ResultText.Time(time)),

        // MinValue and MaxValue have no kind, but are beyond every timestamp in any zone. A date field stores them without one too.
        DateTime { Kind: not DateTimeKind.Utc, Year: < 1677 or > 2262 } bound => StoredValues.Field(new DateTime(bound.Ticks), name),
        DateTime time => FieldValue.From(ResultText.Time(ApiArguments.Time(time, name))),
        sbyte or byte or short or ushort or uint or (ulong and <= long.MaxValue) => FieldValue.From(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        decimal number => FieldValue.From(double.Parse(number.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture)),
        _ => StoredValues.Field(value, name),
    };

    private static string PatternOf(Regex regex, string name)
    {
        if ((regex.Options & (RegexOptions.IgnorePatternWhitespace | RegexOptions.RightToLeft)) is not RegexOptions.None and var unsupported)
        {
            throw new ArgumentException($"The regular expression {name} has the option {unsupported}, which RE2 lacks.");
        }

        return $"{Flag(RegexOptions.IgnoreCase, "(?i)")}{Flag(RegexOptions.Multiline, "(?m)")}{Flag(RegexOptions.Singleline, "(?s)")}{regex}";

        string Flag(RegexOptions option, string flag) => regex.Options.HasFlag(option) ? flag : "";
    }
}
