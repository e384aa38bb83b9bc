namespace Tsdb.EndToEnd.Tests.Memory;

/// <summary>A field of a protobuf message, stored as a tree so that the enclosing lengths stay valid when a nested field is mutated.</summary>
/// <param name="Number">The field number.</param>
/// <param name="WireType">0 varint, 1 fixed 64 bits, 2 length-delimited.</param>
/// <param name="Value">The encoded value, unless the field is a message.</param>
/// <param name="Fields">The nested fields, if the field is a message.</param>
internal sealed record ProtoField(int Number, int WireType, byte[] Value, ProtoField[] Fields)
{
    private static readonly ulong[] Extremes = [0, 1, 105, 127, 1 << 20, int.MaxValue, uint.MaxValue, long.MaxValue, ulong.MaxValue];
    private static readonly double[] ExtremeDoubles = [0, -1, double.NaN, double.PositiveInfinity, double.NegativeInfinity, double.MaxValue, double.Epsilon];

    public static ProtoField Message(int number, params ProtoField[] fields) => new(number, 2, [], fields);

    public static ProtoField Text(int number, string text) => new(number, 2, System.Text.Encoding.UTF8.GetBytes(text), []);

    public static ProtoField Varint(int number, ulong value) => new(number, 0, VarintOf(value), []);

    public static ProtoField Fixed(int number, ulong value) => new(number, 1, BitConverter.GetBytes(value), []);

    public static ProtoField Double(int number, double value) => new(number, 1, BitConverter.GetBytes(value), []);

    public static ProtoField Packed(int number, params ProtoField[] values) => new(number, 2, [.. values.SelectMany(value => value.Value)], []);

    /// <summary>Encodes a message in which one field, at any depth, is repeated, grown, emptied, dropped or given an extreme value.</summary>
    /// <param name="message">The fields of the message.</param>
    /// <param name="random">Chooses the field and the mutation.</param>
    /// <param name="bytes">The approximate size of a repetition.</param>
    public static byte[] Mutate(ProtoField[] message, Random random, int bytes)
    {
        ProtoField[] all = [.. message.SelectMany(field => field.WithDescendants())];
        ProtoField target = all[random.Next(all.Length)];
        byte[] replacement = random.Next(7) switch
        {
            0 or 1 => TextMutation.Repeat(target.Encode(), bytes),
            2 => TextMutation.Repeat((target with { Value = target.WireType == 2 ? [] : target.Value, Fields = [] }).Encode(), bytes),
            3 when target.WireType == 2 => target.Wrap(TextMutation.Repeat(random.Next(2) == 0 ? target.Content(null, []) : [0], bytes)),
            4 => [],
            _ => target.WireType switch
            {
                0 => Varint(target.Number, Extremes[random.Next(Extremes.Length)]).Encode(),
                1 when random.Next(2) == 0 => Fixed(target.Number, Extremes[random.Next(Extremes.Length)]).Encode(),
                1 => Double(target.Number, ExtremeDoubles[random.Next(ExtremeDoubles.Length)]).Encode(),
                _ => target.Wrap(TextMutation.Mutate(target.Content(null, []), random, bytes)),
            },
        };
        return Message(0, message).Content(target, replacement);
    }

    public static byte[] Encode(ProtoField[] message) => Message(0, message).Content(null, []);

    private static byte[] VarintOf(ulong value) => value < 0x80 ? [(byte)value] : [(byte)(value | 0x80), .. VarintOf(value >> 7)];

    private IEnumerable<ProtoField> WithDescendants() => Fields.SelectMany(field => field.WithDescendants()).Prepend(this);

    private byte[] Encode() => Wrap(Content(null, []));

    private byte[] Content(ProtoField? target, byte[] replacement) => Fields.Aggregate(
        Value, (before, field) => [.. before, .. ReferenceEquals(field, target) ? replacement : field.Wrap(field.Content(target, replacement))]);

    private byte[] Wrap(byte[] content) =>
        [.. VarintOf((ulong)((Number << 3) | WireType)), .. WireType == 2 ? VarintOf((ulong)content.Length) : [], .. content];
}
