using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.StateFiles.Formats;

/// <summary>The file SETTINGS: the server settings that apply to the data of a directory, and travel with it. Immutable.</summary>
/// <remarks>Authoritative: docs/formats/state-files.md#settings.</remarks>
/// <param name="Settings">The settings.</param>
/// <param name="IsCopy">True in a snapshot or backup, until a server has opened it.</param>
internal sealed record SettingsFile(IReadOnlyList<StoredSetting> Settings, bool IsCopy = false)
{
    public const string Name = "SETTINGS";

    private const int Version = 1;

    /// <summary>Decodes the file's bytes.</summary>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    /// <exception cref="DataFolderException">The file has a newer version.</exception>
    public static SettingsFile Decode(ReadOnlySpan<byte> bytes, string path) => ChecksummedJson.Decode(bytes, path, root =>
        root.GetProperty("version").GetInt32() is > Version and var version
            ? throw new DataFolderException(path, $"{path} has unsupported version {version}: use the newer release that wrote it.")
            : new SettingsFile([.. root.GetProperty("settings").EnumerateObject().Select(ReadSetting)], root.GetProperty("isCopy").GetBoolean()));

    /// <summary>Returns the bytes that a snapshot or backup has in place of the file's.</summary>
    /// <inheritdoc cref="Decode" path="/exception"/>
    public static byte[] ToCopy(byte[] bytes, string path) => (Decode(bytes, path) with { IsCopy = true }).Encode();

    public byte[] Encode() => ChecksummedJson.Encode(json =>
    {
        json.WriteNumber("version", Version);
        json.WriteBoolean("isCopy", IsCopy);
        json.WriteStartObject("settings");
        foreach (StoredSetting setting in Settings)
        {
            Write(json, setting);
        }

        json.WriteEndObject();
    });

    private static void Write(Utf8JsonWriter json, StoredSetting setting)
    {
        json.WriteStartObject(setting.Key);
        json.WriteStrings("values", setting.Values);
        if (setting.Overrides.Count > 0)
        {
            json.WriteStartArray("overrides");
            foreach (IReadOnlyList<string> values in setting.Overrides)
            {
                json.WriteStartArray();
                values.ToList().ForEach(json.WriteStringValue);
                json.WriteEndArray();
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private static StoredSetting ReadSetting(JsonProperty setting) => new(
        setting.Name,
        ReadTexts(setting.Value.GetProperty("values")),
        setting.Value.TryGetProperty("overrides", out JsonElement overrides) ? [.. overrides.EnumerateArray().Select(ReadTexts)] : []);

    private static string[] ReadTexts(JsonElement array) => [.. array.EnumerateArray().Select(text => text.GetString() ?? throw new FormatException("null"))];
}

/// <summary>A setting in the <see cref="SettingsFile"/>.</summary>
/// <param name="Key">Its key, such as Storage:Retention.</param>
/// <param name="Values">Its values, as a flag has them.</param>
/// <param name="Overrides">The values of a server's own setting that are known to be outdated. An empty list stands for a setting that is not set.</param>
internal sealed record StoredSetting(string Key, IReadOnlyList<string> Values, IReadOnlyList<IReadOnlyList<string>> Overrides);
