using System.Collections;
using System.Globalization;
using System.Text.RegularExpressions;
using Tsdb.Model.Records;
using Tsdb.Model.Schema;

namespace Tsdb.Model.Operations;

/// <summary>Converts .NET values to those of InfluxQL's placeholders.</summary>
internal static class ParameterValues
{
    private const long MaxTicks = long.MaxValue / TimeSpan.NanosecondsPerTick;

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

    private static object?[] StoredForms(object? item) => item is float single ? [single, (double)single] : [item];

    // Unlike a stored value, a number may be rounded, and an integer is signed if it can be, as LIMIT requires.
    private static FieldValue ScalarOf(object? value, string name) => value switch
    {
        null => throw new ArgumentException($"The parameter {name} is or contains null. An absent tag equals the empty string."),
        string text => FieldValue.From(text),
        DateTimeOffset time => FieldValue.From(ResultText.Time(time)),
        DateTime time => FieldValue.From(ResultText.Time(ApiArguments.Time(time, name))),
        sbyte or byte or short or ushort or uint or (ulong and <= long.MaxValue) => FieldValue.From(Convert.ToInt64(value, CultureInfo.InvariantCulture)),
        decimal number => FieldValue.From(double.Parse(number.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture)),
        _ => StoredValues.Field(value, name),
    };

    private static string PatternOf(Regex regex, string name)
    {
        if ((regex.Options & (RegexOptions.IgnorePatternWhitespace | RegexOptions.RightToLeft)) is not RegexOptions.None and var unsupported)
        {
            throw new ArgumentException($"The regular expression {name} has the option {unsupported}, which InfluxQL lacks.");
        }

        return $"{Flag(RegexOptions.IgnoreCase, "(?i)")}{Flag(RegexOptions.Multiline, "(?m)")}{Flag(RegexOptions.Singleline, "(?s)")}{regex}";

        string Flag(RegexOptions option, string flag) => regex.Options.HasFlag(option) ? flag : "";
    }
}
