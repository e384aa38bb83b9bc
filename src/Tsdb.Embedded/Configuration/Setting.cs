namespace Tsdb.Embedded.Configuration;

/// <summary>Describes one setting: its names, allowed values and <c>--help</c> text. Immutable.</summary>
/// <param name="Key">The key below <c>Tsdb</c> in a configuration file, such as <c>Query:Timeout</c>. The other names are derived from it.</param>
/// <param name="ValueName">The value's placeholder in the help, such as <c>DURATION</c>.</param>
/// <param name="Range">The allowed values, as the object of "must be".</param>
/// <param name="DefaultText">The default, as text.</param>
/// <param name="Description">Markdown for docs/configuration.md. The first sentence is also the line in <c>--help</c>, so keep it short.</param>
internal abstract record Setting(string Key, string ValueName, string Range, string DefaultText, string Description)
{
    /// <summary>The configuration section that contains all settings.</summary>
    public const string Section = "Tsdb";

    /// <summary>How a default that depends on the machine is derived, such as <c>1/4 of memory</c>; null for a fixed default.</summary>
    public string? DefaultRule { get; init; }

    /// <summary>True if the setting accepts multiple values.</summary>
    public bool IsRepeatable { get; init; }

    /// <summary>True if the value must never be displayed.</summary>
    public bool IsSecret { get; init; }

    /// <summary>True if only tests need it. It is accepted, but <c>--help</c> and the manual leave it out.</summary>
    public bool IsForTests { get; init; }

    /// <summary>True when the bare option means <c>true</c>.</summary>
    public bool IsFlag { get; init; }

    /// <summary>Its command-line option: <c>--query-timeout</c>. <c>DataDirectory</c> is <c>--data-dir</c> for short.</summary>
    public string Option => Key == "DataDirectory" ? "--data-dir" : "--" + Dashed(Key);

    /// <summary>Its environment variable: <c>TSDB__Query__Timeout</c>.</summary>
    public string Variable => "TSDB__" + Key.Replace(":", "__", StringComparison.Ordinal);

    private static string Dashed(string key)
    {
        var text = new System.Text.StringBuilder(key.Length + 8);
        for (int i = 0; i < key.Length; i++)
        {
            char c = key[i];
            if (c == ':')
            {
                text.Append('-');
                continue;
            }

            if (char.IsAsciiLetterUpper(c) && i > 0 && key[i - 1] != ':')
            {
                text.Append('-');
            }

            text.Append(char.ToLowerInvariant(c));
        }

        return text.ToString();
    }
}

/// <summary>A typed setting.</summary>
/// <typeparam name="T">The type of the value; the element type for a repeatable setting.</typeparam>
internal sealed record Setting<T>(string Key, string ValueName, string Range, string DefaultText, string Description)
    : Setting(Key, ValueName, Range, DefaultText, Description)
{
    public required T Default { get; init; }

    /// <summary>Parses a value. Returns false if it is invalid or out of range, or throws a <see cref="FormatException"/> with details.</summary>
    public required TryParse Parse { get; init; }

    /// <summary>Reads a value from text.</summary>
    public delegate bool TryParse(string text, out T value);
}
