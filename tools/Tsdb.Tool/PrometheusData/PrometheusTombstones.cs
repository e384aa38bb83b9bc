using System.Buffers.Binary;
using Tsdb.Model.Files;

namespace Tsdb.Tool.PrometheusData;

/// <summary>Reads a block's <c>tombstones</c> file. Stateless.</summary>
/// <remarks>Magic 0x0130BA30, version 1, then uvarint series, varint first and last millisecond each; CRC-32C of those (<c>tombstones.md</c>).</remarks>
internal static class PrometheusTombstones
{
    private const uint Magic = 0x0130BA30;
    private const int HeaderBytes = 5;

    /// <summary>Reads the deleted intervals by series. Returns none if the file is missing or corrupt; corruption is reported.</summary>
    public static Dictionary<ulong, List<DeletedInterval>> Read(IFileSystem files, string path, DamageLog damages)
    {
        Dictionary<ulong, List<DeletedInterval>> intervals = [];
        if (!files.FileExists(path))
        {
            return intervals;
        }

        ReadOnlySpan<byte> file = WholeFile.Read(files, path);
        if (file.Length < HeaderBytes + sizeof(uint)
            || BinaryPrimitives.ReadUInt32BigEndian(file) != Magic
            || file[4] != 1
            || !WholeFile.TryChecked(file[HeaderBytes..], (ulong)(file.Length - HeaderBytes - sizeof(uint)), out ReadOnlySpan<byte> entries))
        {
            damages.Add(path, 0, "invalid header or checksum mismatch; ignoring the tombstones, so deleted samples of this block are imported");
            return intervals;
        }

        var reader = new FieldReader(entries);
        while (reader.Left > 0)
        {
            ulong series = reader.Uvarint();
            var interval = new DeletedInterval(reader.Varint(), reader.Varint());
            if (!intervals.TryGetValue(series, out List<DeletedInterval>? list))
            {
                intervals[series] = list = [];
            }

            list.Add(interval);
        }

        return intervals;
    }
}
