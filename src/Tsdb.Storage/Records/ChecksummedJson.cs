using System.Globalization;
using System.Text.Json;
using Tsdb.Model.Errors;
using Tsdb.Model.Files;

namespace Tsdb.Storage.Records;

/// <summary>A file that is one JSON object, whose last member is the CRC-32C of all bytes before the comma in front of it. Part of the file formats.</summary>
internal static class ChecksummedJson
{
    private static readonly JsonWriterOptions WriterOptions = new() { Indented = true, NewLine = "\n" };

    /// <summary>The file's bytes.</summary>
    /// <param name="writeMembers">Writes the members, at least one.</param>
    public static byte[] Encode(Action<Utf8JsonWriter> writeMembers)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, WriterOptions))
        {
            json.WriteStartObject();
            writeMembers(json);
            json.WriteEndObject();
        }

        return WithChecksum(stream.ToArray());
    }

    /// <summary>Adds the checksum to an object that is indented with line feeds.</summary>
    public static byte[] WithChecksum(ReadOnlySpan<byte> json)
    {
        ReadOnlySpan<byte> members = json[..^"\n}".Length];
        return [.. members, .. Ending(members)];
    }

    /// <summary>Reads a file's bytes.</summary>
    /// <param name="bytes">The whole file.</param>
    /// <param name="path">The file, for messages.</param>
    /// <param name="readMembers">Converts the object. Exceptions for missing or mistyped members are reported as corruption.</param>
    /// <param name="predatesChecksum">Recognizes an object that an earlier release wrote without a checksum; null if there are none.</param>
    /// <exception cref="CorruptionException">The file is corrupt.</exception>
    public static T Decode<T>(ReadOnlySpan<byte> bytes, string path, Func<JsonElement, T> readMembers, Func<JsonElement, bool>? predatesChecksum = null)
    {
        int membersLength = Math.Max(0, bytes.Length - Ending([]).Length);
        bool matches = Ending(bytes[..membersLength]).AsSpan().SequenceEqual(bytes[membersLength..]);
        try
        {
            using JsonDocument? document = matches || predatesChecksum is not null ? JsonDocument.Parse(bytes.ToArray()) : null;
            return document is not null && (matches || predatesChecksum!(document.RootElement)) ? readMembers(document.RootElement) : throw Mismatch();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw matches ? new CorruptionException(path, 0, $"the checksum matches but the JSON content is invalid ({error.Message})") : Mismatch();
        }

        CorruptionException Mismatch() => new(path, membersLength, "the checksum does not match");
    }

    /// <summary>Writes a member that is an array of the items' texts.</summary>
    public static void WriteStrings<T>(this Utf8JsonWriter json, string name, IEnumerable<T> items)
        where T : notnull
    {
        json.WriteStartArray(name);
        foreach (T item in items)
        {
            json.WriteStringValue(item.ToString());
        }

        json.WriteEndArray();
    }

    private static byte[] Ending(ReadOnlySpan<byte> members) =>
        System.Text.Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $",\n  \"checksum\": \"{Castagnoli.Compute(members):x8}\"\n}}\n"));
}
