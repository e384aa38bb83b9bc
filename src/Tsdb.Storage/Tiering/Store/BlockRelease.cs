using System.Text.Json;
using Tsdb.Storage.Blocks.Format;
using Tsdb.Storage.Records;

namespace Tsdb.Storage.Tiering.Store;

/// <summary>A data directory's decision that it no longer needs a block in the storage tier. Nothing else deletes a complete block. Immutable.</summary>
internal sealed record BlockRelease
{
    /// <summary>The local blocks that have its remaining samples, until they are tiered. The release holds only while they are intact.</summary>
    public IReadOnlyList<BlockId> Successors { get; init; } = [];

    public ReleaseStage Stage { get; init; }

    /// <summary>When the grace period began, by the store's clock; null while a snapshot or a reader still has the block.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The grace period of the forgotten holder that had the block; otherwise zero.</summary>
    public TimeSpan MinGrace { get; init; }

    /// <summary>Reads what <see cref="Write"/> has written.</summary>
    public static BlockRelease Read(JsonElement json) => new()
    {
        Successors = TierFile.ReadIds(json, "successors"),
        Stage = (ReleaseStage)json.GetProperty("stage"u8).GetInt32(),
        Since = json.TryGetProperty("sinceMs"u8, out JsonElement since) ? DateTimeOffset.FromUnixTimeMilliseconds(since.GetInt64()) : null,
        MinGrace = TimeSpan.FromMilliseconds(json.GetProperty("minGraceMs"u8).GetInt64()),
    };

    /// <summary>Writes the release as a member of the current object.</summary>
    public void Write(Utf8JsonWriter json, string name)
    {
        json.WriteStartObject(name);
        json.WriteStrings("successors", Successors);
        json.WriteNumber("stage"u8, (int)Stage);
        if (Since is { } since)
        {
            json.WriteNumber("sinceMs"u8, since.ToUnixTimeMilliseconds());
        }

        json.WriteNumber("minGraceMs"u8, (long)MinGrace.TotalMilliseconds);
        json.WriteEndObject();
    }
}
