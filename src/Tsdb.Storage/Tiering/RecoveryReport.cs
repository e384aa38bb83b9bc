using Tsdb.Storage.Blocks.Format;

namespace Tsdb.Storage.Tiering;

/// <summary>The result of <c>tsdb tier recover</c>.</summary>
internal sealed class RecoveryReport
{
    /// <summary>The adopted blocks. They may have samples that were deleted after their files were written.</summary>
    public List<BlockMeta> Adopted { get; } = [];

    /// <summary>What was left on purpose, and how to adopt it.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>What could not be recovered.</summary>
    public List<string> Errors { get; } = [];
}
