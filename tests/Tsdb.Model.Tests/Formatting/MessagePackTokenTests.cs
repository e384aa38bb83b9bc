using Tsdb.Model.Formatting;

namespace Tsdb.Model.Tests.Formatting;

public sealed class MessagePackTokenTests
{
    [TestCase("7F", 127L)]
    [TestCase("E0", -32L)]
    [TestCase("C0", null)]
    [TestCase("C3", true)]
    [TestCase("CCFF", 255UL)]
    [TestCase("CFFFFFFFFFFFFFFFFF", ulong.MaxValue)]
    [TestCase("D080", -128L)]
    [TestCase("D100FF", 255L)]
    [TestCase("D2FFFF0000", -65536L)]
    [TestCase("D38000000000000000", long.MinValue)]
    [TestCase("CB4000000000000000", 2.0)]
    public void TryRead_Scalar_HasItsTypeAndValue(string hex, object? expected)
    {
        object? scalar = Read(hex).Scalar;
        Assert.That((scalar?.GetType(), scalar), Is.EqualTo((expected?.GetType(), expected)));
    }

    [TestCase("A3", 4, 0)]
    [TestCase("D9FF", 257, 0)]
    [TestCase("DBFFFFFFFF", 5L + uint.MaxValue, 0)]
    [TestCase("92", 1, 2)]
    [TestCase("DC0100", 3, 256)]
    [TestCase("82", 1, 4)]
    [TestCase("DF00000003", 5, 6)]
    public void TryRead_Header_SaysWhatFollows(string hex, long lengthBytes, long nestedCount) =>
        Assert.That((Read(hex).LengthBytes, Read(hex).NestedCount), Is.EqualTo((lengthBytes, nestedCount)));

    private static MessagePackToken Read(string hex)
    {
        byte[] bytes = Convert.FromHexString(hex);
        Assert.That(MessagePackToken.TryRead(bytes.AsSpan(..^1), out _), Is.False);
        Assert.That(MessagePackToken.TryRead(bytes, out MessagePackToken token), Is.True);
        return token;
    }
}
