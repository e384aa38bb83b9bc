using System.Text;
using System.Text.Json;
using Tsdb.Embedded.Configuration;
using Tsdb.Model.Text;

namespace Tsdb.Server.Configuration;

/// <summary>A JSON configuration file. Comments, trailing commas, and UTF-16 with a byte order mark are accepted.</summary>
internal sealed class SettingFile
{
    // Framework sections that may appear next to the settings.
    private static readonly HashSet<string> FrameworkSections = new(
        ["Logging", "Kestrel", "AllowedHosts", "ConnectionStrings", "Urls", "$schema"], StringComparer.OrdinalIgnoreCase);
    private static readonly HashSet<string> Sections = new(Settings.All.Select(setting => FirstPart(setting.Key)), StringComparer.OrdinalIgnoreCase);

    private readonly string _text;

    private SettingFile(string path, string text)
    {
        Path = path;
        _text = text;
        using var json = JsonDocument.Parse(text, new JsonDocumentOptions
        {
            AllowDuplicateProperties = false,
            AllowTrailingCommas = true,
            CommentHandling = JsonCommentHandling.Skip,
        });
        if (json.RootElement.ValueKind != JsonValueKind.Object)
        {
            throw new JsonException("The root must be a JSON object.");
        }

        bool hasSection = json.RootElement.EnumerateObject().Any(member => IsSection(FirstPart(member.Name)));
        Values =
        [
            .. Flatten("", json.RootElement).Select(entry => (Key: SettingKey(entry.Key, hasSection), entry.Values)).Where(entry => entry.Key.Length > 0),
        ];
    }

    /// <summary>The path as given.</summary>
    public string Path { get; }

    /// <summary>The setting keys, relative to the section, with their values. An empty list has no values.</summary>
    public IReadOnlyList<(string Key, IReadOnlyList<string> Values)> Values { get; }

    /// <summary>Reads a file.</summary>
    /// <exception cref="SettingException">The file cannot be read or is not valid JSON.</exception>
    public static SettingFile Read(string path)
    {
        try
        {
            return new SettingFile(path, FileText.Decode(File.ReadAllBytes(path)));
        }
        catch (Exception error) when (error is FileNotFoundException or DirectoryNotFoundException)
        {
            throw new SettingException($"The configuration file {path} does not exist.");
        }
        catch (JsonException error)
        {
            throw new SettingException(
                $"The configuration file {path} cannot be read: invalid JSON{LocationOf(error)}: {error.Message.Split(" LineNumber:")[0]}");
        }
        catch (InvalidDataException error)
        {
            throw new SettingException($"The configuration file {path} cannot be read: {error.Message}. Save it as UTF-8.");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new SettingException($"The configuration file {path} cannot be read: {error.Message}");
        }
    }

    /// <summary>Returns the entire file as configuration, including the framework's sections.</summary>
    public IConfiguration ToConfiguration() => new ConfigurationBuilder().AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(_text))).Build();

    private static string LocationOf(JsonException error) => error.LineNumber is { } line ? $" (line {line + 1})" : "";

    // Joins nested names with colons, as .NET configuration does.
    private static IEnumerable<(string Key, IReadOnlyList<string> Values)> Flatten(string key, JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => element.EnumerateObject().SelectMany(member => Flatten(key.Length == 0 ? member.Name : $"{key}:{member.Name}", member.Value)),
        JsonValueKind.Array when element.EnumerateArray().Any(item => item.ValueKind is JsonValueKind.Object or JsonValueKind.Array) =>
            element.EnumerateArray().SelectMany((item, index) => Flatten($"{key}:{index}", item)),
        JsonValueKind.Array => [(key, [.. element.EnumerateArray().Select(item => item.ToString())])],
        JsonValueKind.Null => [],
        _ => [(key, [element.ToString()])],
    };

    // Returns the key relative to the section, or "" if it is not a setting. Known setting names are accepted outside the section too. In a file without the
    // section, every key except the framework's is treated as a setting.
    private static string SettingKey(string key, bool hasSection)
    {
        string first = FirstPart(key);
        return IsSection(first) ? key[first.Length..].TrimStart(':')
            : Sections.Contains(first) || (!hasSection && !FrameworkSections.Contains(first)) ? key
            : "";
    }

    private static bool IsSection(string name) => name.Equals(Setting.Section, StringComparison.OrdinalIgnoreCase);

    private static string FirstPart(string key) => key.Split(':')[0];
}
