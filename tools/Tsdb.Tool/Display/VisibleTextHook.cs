using Spectre.Console;
using Spectre.Console.Rendering;
using Tsdb.Model.Text;

namespace Tsdb.Tool.Display;

/// <summary>Escapes control characters in terminal output, because names and responses are untrusted.</summary>
/// <remarks>Tables escape their cells themselves, because column widths depend on it.</remarks>
internal sealed class VisibleTextHook : IRenderHook
{
    /// <inheritdoc/>
    public IEnumerable<IRenderable> Process(RenderOptions options, IEnumerable<IRenderable> renderables) => renderables.Select(part => new Visible(part));

    /// <summary>Escapes a renderable after layout.</summary>
    private sealed class Visible(IRenderable part) : IRenderable
    {
        public Measurement Measure(RenderOptions options, int maxWidth) => part.Measure(options, maxWidth);

        public IEnumerable<Segment> Render(RenderOptions options, int maxWidth) =>
            part.Render(options, maxWidth).Select(segment =>
                segment.IsLineBreak || segment.IsControlCode ? segment : new Segment(VisibleText.Of(segment.Text), segment.Style));
    }
}
