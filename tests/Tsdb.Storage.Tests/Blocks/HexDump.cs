using System.Globalization;

namespace Tsdb.Storage.Tests.Blocks;

/// <summary>
/// The hex dump format of docs/formats/blocks.md: an offset and 32 bytes per row. All-zero rows are omitted, except the last, which determines the length.
/// </summary>
internal static class HexDump
{
    private const int RowBytes = 32;

    public static string Write(byte[] bytes) => string.Concat(bytes.Chunk(RowBytes).Select((row, i) =>
        row.AsSpan().ContainsAnyExcept((byte)0) || (i + 1) * RowBytes >= bytes.Length
            ? string.Create(CultureInfo.InvariantCulture, $"{i * RowBytes:x4}  {string.Join(' ', row.Select(b => $"{b:x2}"))}\n")
            : ""));

    public static byte[] Read(string dump)
    {
        var bytes = new List<byte>();
        foreach (string line in dump.Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            int offset = int.Parse(line.AsSpan(0, 4), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            bytes.AddRange(new byte[offset - bytes.Count]);
            bytes.AddRange(Convert.FromHexString(line[6..].Replace(" ", "", StringComparison.Ordinal)));
        }

        return [.. bytes];
    }
}
