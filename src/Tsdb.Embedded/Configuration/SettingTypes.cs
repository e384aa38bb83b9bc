using System.Globalization;
using Tsdb.Model.Time;

namespace Tsdb.Embedded.Configuration;

/// <summary>Factories for each type of setting, with its syntax and validation.</summary>
internal static class SettingTypes
{
    private static readonly string[] WordsForTrue = ["true", "yes", "on", "1"];
    private static readonly string[] WordsForFalse = ["false", "no", "off", "0"];

    /// <summary>A setting that is true or false.</summary>
    public static Setting<bool> Flag(string key, bool defaultValue, string description) =>
        new(key, "true|false", "true or false", defaultValue ? "true" : "false", description)
        {
            Default = defaultValue,
            IsFlag = true,
            Parse = (string text, out bool value) =>
            {
                value = WordsForTrue.Contains(text.Trim(), StringComparer.OrdinalIgnoreCase);
                return value || WordsForFalse.Contains(text.Trim(), StringComparer.OrdinalIgnoreCase);
            },
        };

    /// <summary>A boolean setting that also accepts auto.</summary>
    public static Setting<bool?> FlagOrAuto(string key, string description)
    {
        Setting<bool>.TryParse parseFlag = Flag(key, defaultValue: false, description).Parse;
        return new(key, "true|false|auto", "true, false or auto", "auto", description)
        {
            Default = null,
            IsFlag = true,
            Parse = (string text, out bool? value) =>
            {
                bool isFlag = parseFlag(text, out bool flag);
                value = isFlag ? flag : null;
                return isFlag || IsWord(text, "auto");
            },
        };
    }

    /// <summary>An integer in a range.</summary>
    public static Setting<long> Count(string key, string unit, long defaultValue, long min, long max, string description) =>
        new(key, "NUMBER", $"{min} to {max} {unit}", Text(defaultValue), description)
        {
            Default = defaultValue,
            Parse = (string text, out long value) =>
                long.TryParse(text.Trim(), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out value) && value >= min && value <= max,
        };

    /// <summary>A size in bytes, which may be written with a unit: 64MiB.</summary>
    public static Setting<long> Size(string key, long defaultValue, long min, long max, string description) =>
        new(key, "SIZE", $"{Quantity.SizeText(min)} to {Quantity.SizeText(max)}", Quantity.SizeText(defaultValue), description)
        {
            Default = defaultValue,
            Parse = (string text, out long value) => (value = Quantity.ReadSize(text)) >= min && value <= max,
        };

    /// <summary>A size, or unlimited.</summary>
    public static Setting<long?> SizeOrUnlimited(string key, long min, string description) =>
        new(key, "SIZE", $"at least {Quantity.SizeText(min)}, or unlimited", "unlimited", description)
        {
            Default = null,
            Parse = (string text, out long? value) =>
            {
                value = IsWord(text, "unlimited") ? null : Quantity.ReadSize(text);
                return value is null || value >= min;
            },
        };

    /// <summary>A duration: 90s, 1h30m, 100ms.</summary>
    public static Setting<TimeSpan> Duration(string key, TimeSpan defaultValue, TimeSpan min, TimeSpan max, string description) =>
        new(key, "DURATION", $"{PrometheusDuration.Format(min)} to {PrometheusDuration.Format(max)}", PrometheusDuration.Format(defaultValue), description)
        {
            Default = defaultValue,
            Parse = (string text, out TimeSpan value) => (value = Quantity.ReadDuration(text)) >= min && value <= max,
        };

    /// <summary>A duration, or forever.</summary>
    public static Setting<TimeSpan?> DurationOrForever(string key, TimeSpan min, string description) =>
        new(key, "DURATION", $"at least {PrometheusDuration.Format(min)}, or forever", "forever", description)
        {
            Default = null,
            Parse = (string text, out TimeSpan? value) =>
            {
                value = IsWord(text, "forever") ? null : Quantity.ReadDuration(text);
                return value is null || value >= min;
            },
        };

    /// <summary>The name of an enum member.</summary>
    public static Setting<T> Choice<T>(string key, T defaultValue, string description)
        where T : struct, Enum
    {
        string names = string.Join(", ", Enum.GetNames<T>().Select(name => name.Count(char.IsUpper) > 1 ? name : name.ToLowerInvariant()));
        return new(key, "NAME", $"one of {names}", defaultValue.ToString().ToLowerInvariant(), description)
        {
            Default = defaultValue,
            Parse = (string text, out T value) =>
                Enum.TryParse(text, ignoreCase: true, out value) && Enum.GetNames<T>().Contains(text.Trim(), StringComparer.OrdinalIgnoreCase),
        };
    }

    /// <summary>Text that must not be empty.</summary>
    public static Setting<string> Text(string key, string valueName, string range, string defaultValue, string description) =>
        new(key, valueName, range, defaultValue, description)
        {
            Default = defaultValue,
            Parse = (string text, out string value) =>
            {
                value = text;
                return text.Length > 0;
            },
        };

    /// <summary>Text that is never displayed, or none.</summary>
    public static Setting<string?> Secret(string key, string valueName, string range, string description) =>
        new(key, valueName, $"{range}, or none", "none", description)
        {
            Default = null,
            IsSecret = true,
            Parse = (string text, out string? value) => (value = text == "none" ? null : text.Trim()) is not "",
        };

    private static bool IsWord(string text, string word) => text.Trim().Equals(word, StringComparison.OrdinalIgnoreCase);

    private static string Text(long value) => value.ToString(CultureInfo.InvariantCulture);
}
