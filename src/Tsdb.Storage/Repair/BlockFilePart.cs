namespace Tsdb.Storage.Repair;

/// <summary>The next bytes of a file of an extracted block.</summary>
/// <param name="Name">The file's name within the block directory.</param>
/// <param name="Content">The bytes; valid until the next part is read.</param>
internal sealed record BlockFilePart(string Name, ReadOnlyMemory<byte> Content);
