namespace Tsdb.AspNetCore.Json;

/// <summary>Text that <see cref="JsonGzip"/> has compressed on its own, so that any response can include it.</summary>
/// <param name="Bits">The compressed text, followed by 8 bytes of padding.</param>
/// <param name="BitCount">Its length.</param>
/// <param name="Checksum">The checksum of the text.</param>
internal readonly record struct GzipFragment(byte[] Bits, int BitCount, TextChecksum Checksum);
