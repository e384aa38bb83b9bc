using System.Security.Cryptography;
using Tsdb.Model.Hashing;

namespace Tsdb.Model.Tests.Hashing;

public sealed class PortableSha256Tests
{
    [Test]
    public void Hash_FipsTestVector_Matches()
    {
        byte[] hash = new byte[32];
        PortableSha256.Hash("abc"u8, hash);
        Assert.That(Convert.ToHexStringLower(hash), Is.EqualTo("ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"));
    }

    [Test]
    public void Hash_AnyLength_MatchesBaseLibrary()
    {
        byte[] bytes = new byte[65_537];
        new Random(3).NextBytes(bytes);
        byte[] hash = new byte[32];
        foreach (int length in Enumerable.Range(0, 260).Append(65_535).Append(65_536).Append(65_537))
        {
            PortableSha256.Hash(bytes.AsSpan(0, length), hash);
            Assert.That(hash, Is.EqualTo(SHA256.HashData(bytes.AsSpan(0, length))), $"{length} bytes");
        }
    }
}
