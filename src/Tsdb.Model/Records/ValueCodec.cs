using System.Globalization;
using Tsdb.Model.Schema;
using static System.Globalization.CultureInfo;

namespace Tsdb.Model.Records;

/// <summary>The stored forms of a type that needs no converter. They are specified in docs/formats/records.md.</summary>
/// <param name="ToField">Returns the field of a value, or throws <see cref="OverflowException"/> with the reason that it has none.</param>
/// <param name="ToTag">Likewise for the text of a tag.</param>
/// <param name="FromCell">Returns the value of a cell of another type, in either form; null if it does not fit.</param>
internal sealed record ValueCodec(Func<object, FieldValue> ToField, Func<object, string> ToTag, Func<object, object?> FromCell)
{
    /// <summary>Not stored. A tag's text is part of the name of its series, so no form may change.</summary>
    public const int FormatVersion = 1;

    private const string DateFormat = "yyyy-MM-dd'T'HH:mm:ss.FFFFFFFK";
    private const string TimeFormat = "HH:mm:ss.FFFFFFF";

    private static readonly Dictionary<Type, ValueCodec> Codecs = new()
    {
        [typeof(string)] = Text<string>(text => text, text => text),
        [typeof(char)] = Text<char>(char.ToString, text => text is [var single] ? single : null),
        [typeof(Guid)] = Text<Guid>(id => id.ToString(), text => Guid.TryParse(text, out Guid id) ? id : null),
        [typeof(byte[])] = Text<byte[]>(Convert.ToBase64String, text => System.Buffers.Text.Base64.IsValid(text) ? Convert.FromBase64String(text) : null),
        [typeof(Uri)] = Text<Uri>(UriText, text => Uri.TryCreate(text, UriKind.RelativeOrAbsolute, out Uri? uri) ? uri : null),
        [typeof(Version)] = Text<Version>(version => version.ToString(), text => Version.TryParse(text, out Version? version) ? version : null),
        [typeof(DateOnly)] = Text<DateOnly>(
            date => date.ToString("O", InvariantCulture),
            text => DateOnly.TryParseExact(text, "O", InvariantCulture, DateTimeStyles.None, out DateOnly date) ? date : null),
        [typeof(TimeOnly)] = Text<TimeOnly>(
            time => time.ToString(TimeFormat, InvariantCulture),
            text => TimeOnly.TryParseExact(text, TimeFormat, InvariantCulture, DateTimeStyles.None, out TimeOnly time) ? time : null),
        [typeof(DateTimeOffset)] = Text<DateTimeOffset>(
            time => time.Offset == TimeSpan.Zero ? ResultText.Time(time) : time.ToString(DateFormat, InvariantCulture),
            text => DateTimeOffset.TryParseExact(text, DateFormat, InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time) ? time : null),
        [typeof(DateTime)] = Text<DateTime>(DateText, text => ParseDate(text), cell => (cell as DateTimeOffset?)?.UtcDateTime),
        [typeof(TimeSpan)] = new(value => FieldValue.From(Nanoseconds((TimeSpan)value)), value => $"{value}", cell => DurationOf(cell)),
        [typeof(bool)] = new(
            value => FieldValue.From((bool)value), value => (bool)value ? "true" : "false", cell => bool.TryParse(cell as string, out bool flag) ? flag : null),
    };

    /// <summary>Returns null for a type that needs a converter.</summary>
    public static ValueCodec? Of(Type type) => type.IsEnum ? OfEnum(type) : Codecs.GetValueOrDefault(type) ?? NumberCodecs.Of(type);

    private static ValueCodec Text<T>(Func<T, string> format, Func<string, object?> parse, Func<object, object?>? fromOther = null) =>
        new(value => FieldValue.From(format((T)value)), value => format((T)value), cell => cell is string text ? parse(text) : fromOther?.Invoke(cell));

    private static ValueCodec OfEnum(Type type) => Text<Enum>(
        EnumText,
        text => Enum.TryParse(type, text, out object? value) || Enum.TryParse(type, text, ignoreCase: true, out value) ? value : null,
        cell => Of(Enum.GetUnderlyingType(type))!.FromCell(cell) is { } number ? Enum.ToObject(type, number) : null);

    // A value without a name is its number, whose sign would depend on the culture.
    private static string EnumText(Enum value)
    {
        string text = value.ToString();
        return char.IsLetter(text[0]) || text[0] == '_' ? text : Convert.ToDecimal(value, InvariantCulture).ToString(InvariantCulture);
    }

    // A Unix path would be read as a relative URI.
    private static string UriText(Uri uri) => uri.IsAbsoluteUri && uri.OriginalString.StartsWith('/') ? uri.AbsoluteUri : uri.OriginalString;

    private static string DateText(DateTime time)
    {
        string text = time.ToString(DateFormat, InvariantCulture);
        return time.Kind != DateTimeKind.Local || ParseDate(text) == time ? text : throw new OverflowException($"the local time {text} does not exist.");
    }

    private static DateTime? ParseDate(string text) =>
        DateTime.TryParseExact(text, DateFormat, InvariantCulture, DateTimeStyles.RoundtripKind, out DateTime time) ? time : null;

    private static long Nanoseconds(TimeSpan duration) =>
        duration.Ticks is >= long.MinValue / TimeSpan.NanosecondsPerTick and <= long.MaxValue / TimeSpan.NanosecondsPerTick
            ? duration.Ticks * TimeSpan.NanosecondsPerTick
            : throw new OverflowException("a duration is limited to 292 years.");

    private static TimeSpan? DurationOf(object cell) => cell switch
    {
        long ns => new TimeSpan(ns / TimeSpan.NanosecondsPerTick),
        double ns when Math.Abs(ns) <= long.MaxValue => new TimeSpan((long)Math.Round(ns / TimeSpan.NanosecondsPerTick)), // such as a mean
        string text when text.Contains(':', StringComparison.Ordinal) && TimeSpan.TryParseExact(text, "c", InvariantCulture, out TimeSpan parsed) => parsed,
        _ => null,
    };
}
