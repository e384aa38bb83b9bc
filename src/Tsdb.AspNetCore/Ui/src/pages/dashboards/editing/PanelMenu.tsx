import { Button } from "../../../widgets/Button";
import { Menu } from "../../../widgets/Menu";

interface Props {
  name: string;
  onEdit: () => void;
  onMove: (by: number) => void;
  onDuplicate: () => void;
  onRemove: () => void;
}

export function PanelMenu({ name, onEdit, onMove, onDuplicate, onRemove }: Props) {
  const items = { "Edit panel": onEdit, "Move earlier": () => onMove(-1), "Move later": () => onMove(1), Duplicate: onDuplicate, Remove: onRemove };
  return (
    <Menu class="quiet" icon="more" title={`Actions for ${name}`}>
      {() =>
        Object.entries(items).map(([title, act]) => (
          <Button key={title} class="item" onClick={act}>
            {title}
          </Button>
        ))
      }
    </Menu>
  );
}
