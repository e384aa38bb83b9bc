using System.Buffers.Binary;
using Tsdb.Model.Elections;
using Tsdb.Storage.Records;
using Text = System.Text.Encoding; // Tsdb.Codecs is a namespace here

namespace Tsdb.Storage.Elections;

/// <summary>Encodes an election, as the value of a state record and for other nodes: docs/formats/state-records.md#ha-elections.</summary>
internal static class ElectionFormat
{
    private const byte Version = 1;

    public static byte[] Encode(Election election)
    {
        var payload = new PayloadBuilder();
        foreach (ReplicaTerm term in election.Terms)
        {
            payload.WriteSized([.. BytesOf(term.FromMs), .. BytesOf(term.UntilMs), .. Text.UTF8.GetBytes(term.Replica)]);
        }

        return [Version, .. BytesOf(election.ElectedAtMs), .. payload.Payload];
    }

    /// <exception cref="InvalidDataException">The value is invalid, or from a newer release.</exception>
    public static Election Decode(ReadOnlySpan<byte> value)
    {
        const int rangeBytes = 2 * sizeof(long);
        var terms = new List<ReplicaTerm>();
        int at = 1 + sizeof(long);
        do
        {
            if (value.Length <= at || value[0] != Version
                || !PayloadBuilder.TryReadSized(value, ref at, out ReadOnlySpan<byte> term) || term.Length < rangeBytes)
            {
                throw new InvalidDataException($"An HA election is invalid, or does not have version {Version}.");
            }

            terms.Add(new ReplicaTerm(Text.UTF8.GetString(term[rangeBytes..]), Read(term), Read(term[sizeof(long)..])));
        }
        while (at < value.Length);

        return new Election(Read(value[1..]), terms);
    }

    private static long Read(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt64LittleEndian(bytes);

    private static byte[] BytesOf(long number)
    {
        byte[] bytes = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number);
        return bytes;
    }
}
